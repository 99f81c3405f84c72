# Raises the time limits of a script's commands on a slow master. With a factor of 1, it changes no command.
# `exec timeout` and curl's configuration files bypass these functions, so they multiply their limits themselves.

TIMEOUT_FACTOR=${CPR_TIMEOUT_FACTOR:-1}

if [ "$TIMEOUT_FACTOR" -gt 1 ]; then
    # Arguments: SECONDS COMMAND...
    timeout() {
        limits::run_raised timeout "$(($1 * TIMEOUT_FACTOR))" "${@:2}"
    }

    curl() {
        limits::run_raised curl "$@"
    }
fi

# Runs a program after raising the limits in the flags of crictl, etcdctl, kubectl and curl.
# Arguments: PROGRAM ARGUMENT...
limits::run_raised() {
    local word previous='' words=()
    for word in "$@"; do
        if [[ $word =~ ^(--(command|dial|request)-timeout=)([0-9]+)s$ ]]; then
            word=${BASH_REMATCH[1]}$((BASH_REMATCH[3] * TIMEOUT_FACTOR))s
        elif [[ $previous =~ ^--(command-)?timeout$ && $word =~ ^([0-9]+)s$ ]]; then
            word=$((BASH_REMATCH[1] * TIMEOUT_FACTOR))s
        elif [[ $1 == curl && $previous == -m ]]; then
            word=$((word * TIMEOUT_FACTOR))
        fi
        words+=("$word")
        previous=$word
    done
    command "${words[@]}"
}
