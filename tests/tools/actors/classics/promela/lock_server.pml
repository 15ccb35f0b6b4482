/* A lock server with three clients, on reliable FIFO links. With MISTAKE 1 it prefers clients with low numbers.
   Spin is fair to processes, so each link to the server has a process of its own. */

#define CLIENTS 3

mtype = { Acquire, Release };

chan link[CLIENTS] = [3] of { mtype };
chan waiting = [CLIENTS] of { byte };
bool granted[CLIENTS], holds[CLIENTS], is_taken;

active [CLIENTS] proctype client() {
    link[_pid] ! Acquire;
    do
    :: d_step { granted[_pid] -> granted[_pid] = false; holds[_pid] = true }
    :: d_step { holds[_pid] -> holds[_pid] = false; link[_pid] ! Release; link[_pid] ! Acquire }
    od
}

active [CLIENTS] proctype server() {
    byte from = _pid - CLIENTS, first;
    do
    :: atomic {
        if
#if MISTAKE == 1
        :: link[from] ? Acquire -> waiting !! from
#else
        :: link[from] ? Acquire -> waiting ! from
#endif
        :: link[from] ? Release -> is_taken = false
        fi;
        if
        :: !is_taken && len(waiting) > 0 ->
            waiting ? first;
            granted[first] = true;
            is_taken = true;
            first = 0
        :: else
        fi
    }
    od
}

ltl safety { [] (holds[0] + holds[1] + holds[2] <= 1) }
ltl liveness { [] <> holds[2] }
