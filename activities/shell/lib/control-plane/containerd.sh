# Finds the settings of containerd's default runtime. Other runtimes in the same file may use another cgroup driver.

# Prints the name of the runtime that runs the control plane.
# Arguments: FILE
containerd::default_runtime() {
    local line name=runc setting="^[[:space:]]*default_runtime_name[[:space:]]*=[[:space:]]*[\"']([A-Za-z0-9_-]+)"
    while IFS= read -r line || [ -n "$line" ]; do
        if [[ $line =~ $setting ]]; then
            name=${BASH_REMATCH[1]}
        fi
    done <"$1"
    echo "$name"
}

# Prints an extended regular expression for the header of that runtime's table, up to the end of its name.
# Arguments: FILE
containerd::runtime_table() {
    echo "^[[:blank:]]*[[].*[.]runtimes[.][\"']?$(containerd::default_runtime "$1")[\"']?"
}

# Prints the lines that disable plugins, import files, or set the cgroup driver of the default runtime.
# Arguments: FILE
containerd::print_settings() {
    [ -r "$1" ] || return 1
    awk -v options="$(containerd::runtime_table "$1")[.]options[]]" '{ sub(/#.*/, "") }
        $1 ~ /^(disabled_plugins|imports)/, /]/
        $1 ~ /^[[]/ { isOwn = $0 ~ options }
        isOwn && $1 ~ /^SystemdCgroup/' "$1"
}
