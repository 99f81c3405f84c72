#!/bin/sh
# Execs the given command and stops it when the parent process dies. The parent holds the other end of standard input
# and never writes to it, so end of file means that the parent is gone, even after `kill -9`.
exec 3<&0 </dev/null
(
	cat <&3 >/dev/null
	kill -TERM $$ || exit 0
	for _ in 1 2 3 4 5; do
		sleep 1
		kill -0 $$ || exit 0
	done
	kill -KILL $$
) >/dev/null 2>&1 &
exec 3<&-
exec "$@"
