---- MODULE One ----
Twice == 1
====
