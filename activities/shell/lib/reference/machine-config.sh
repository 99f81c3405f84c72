# Reads the rendered MachineConfig that OpenShift's machine-config daemon last applied to this node. Read-only.

MACHINE_CONFIG=$ROOT/etc/machine-config-daemon/currentconfig
# Its files are unpacked here, in memory, because some of them are secret.
MANAGED_DIR=$WORK_DIR/managed
# The mode of each of its files, in octal, by path.
declare -A MANAGED_MODES=()
# The program of machine_config::unpack, defined below.
declare LIST_FILES_JQ

# Prints "MODE COMPRESSION PATH DATA_URL" with tabs, for the files, units and drop-ins that the daemon validates.
# It rotates the three excluded files by itself. Percent escapes are changed into those of printf.
read -r -d '' LIST_FILES_JQ <<'JQ' || :
def unit($path): select((.contents // "") != "" and .mask != true)
    | {path: "/etc/systemd/system/\($path)", contents: {source: "data:;base64,\(.contents | @base64)"}};
.spec.config | if .ignition.version | startswith("3.") then . else error("it is not an Ignition 3 config") end
| (.storage.files[]? | select(.append == null and .contents.source != null)),
    (.systemd.units[]? | .name as $name | unit($name), (.dropins[]? | unit("\($name).d/\(.name)")))
| select(.path | test("^(/[-A-Za-z0-9_@+:][-A-Za-z0-9_.@+:]*)+$") and (IN("/etc/kubernetes/kubelet-ca.crt",
    "/etc/kubernetes/static-pod-resources/configmaps/cloud-config/ca-bundle.pem",
    "/etc/mco/internal-registry-pull-secret.json") | not))
| [.mode // 420, if .contents.compression == "gzip" then "gzip" else "none" end, .path,
    (.contents.source | split("\\") | join("%5C") | split("%") | join("\\x"))] | map(tostring) | join("\t")
JQ

# Prints the name of the MachineConfig.
machine_config::name() {
    jq -er '.metadata.name' "$MACHINE_CONFIG"
}

# Fills MANAGED_DIR and MANAGED_MODES. Fails if any file cannot be decoded.
machine_config::unpack() {
    local mode compression path url file
    jq -r "$LIST_FILES_JQ" "$MACHINE_CONFIG" >"$WORK_DIR/managed-files" || return 1
    while IFS=$'\t' read -r mode compression path url; do
        file=$MANAGED_DIR$path
        [ -d "${file%/*}" ] || mkdir -p "${file%/*}" || return 1
        [[ $url == data:*,* ]] || return 1
        if [[ ${url%%,*} == *\;base64 ]]; then
            printf %b "${url#*,}" | base64 -d >"$file" || return 1
        else
            printf %b "${url#*,}" >"$file" || return 1
        fi
        if [ "$compression" = gzip ]; then
            mv "$file" "$WORK_DIR/compressed" && gzip -dc <"$WORK_DIR/compressed" >"$file" || return 1
        fi
        printf -v "MANAGED_MODES[$path]" %o "$mode"
    done <"$WORK_DIR/managed-files"
    [ ${#MANAGED_MODES[@]} != 0 ]
}
