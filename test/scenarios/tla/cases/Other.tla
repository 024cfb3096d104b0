---- MODULE Other ----
Twice == 1
====
