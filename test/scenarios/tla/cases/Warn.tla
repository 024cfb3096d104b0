---- MODULE Warn ----
EXTENDS Naturals, One, Other
VARIABLES r, n
Init == r = [a |-> 1] /\ n = 0
Set == r' = [r EXCEPT !.b = 2] /\ n' = 1 - n
Both == n' = 5 /\ UNCHANGED <<r, n>>
Next == Set \/ Both
Rec == [n |-> 1]
Small == n < 2
====
