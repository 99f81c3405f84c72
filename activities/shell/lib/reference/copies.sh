# Finds the copy that somebody kept of a file, or the place to which they moved it.

# Prints the copies beside a file, and then the file itself if it was moved to a home or temporary directory.
# Arguments: FILE
copies::of() {
    local copy
    for copy in "$1"{.bak,.backup,.old,.orig,.save,.disabled,\~,.dpkg-old,.rpmsave}; do
        if [[ -f $copy && -s $copy ]]; then
            echo "$copy"
        fi
    done
    [ ! -e "$1" ] || return 0
    for copy in "$ROOT"/{root,home/*,tmp,var/tmp}/"${1##*/}"; do
        if copies::was_moved "$copy" "${1%/*}"; then
            echo "$copy"
        fi
    done
}

# Succeeds if a file of root's arrived at the moment at which the directory last changed. Its name alone proves nothing.
# Arguments: FILE DIRECTORY
copies::was_moved() {
    local arrived left
    [[ -f $1 && -s $1 && -O $1 && ! -L $1 && -d $2 ]] || return 1
    arrived=$(stat -c %Z -- "$1")
    left=$(stat -Lc %Y -- "$2")
    [ $((left - arrived)) -ge -1 ] && [ $((left - arrived)) -le 1 ]
}
