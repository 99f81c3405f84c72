# probe-ports.sh NODE HOST:PORT...: returns what responds on these ports, as seen from this machine. Read-only.
# uses: ports

cpr::report ports "$(ports::probe_all "${@:2}")"
cpr::finish ok
