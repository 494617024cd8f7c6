"""usage: writer.py FILE lock|nolock

Writes numbered records, and prints the number and time of each after its fsync. Any error, such as ESTALE, ends the program.
"""

import fcntl
import itertools
import os
import sys
import time

with open(sys.argv[1], "xb") as file:
    if sys.argv[2] == "lock":
        fcntl.lockf(file, fcntl.LOCK_EX)
    for number in itertools.count(1):
        file.write(b"%d\n" % number)
        file.flush()
        os.fsync(file)
        print(number, time.monotonic(), flush=True)
        time.sleep(0.2)
