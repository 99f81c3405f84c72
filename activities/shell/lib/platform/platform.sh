# Follows the prelude in every node script. Each platform::NAME calls the function NAME in the platform's own library.
# Both libraries are always sent, so that a script has one hash. A script that calls one of these functions must use the
# libraries that its implementations need.
# uses: node manifests layout etcd-unit openshift kubeadm

# The platform according to the inventory, and according to the node's files (empty if they do not show it).
PLATFORM=${CPR_PLATFORM:-openshift}
INSTALLED_PLATFORM=''

# --- The node ---

# Sets MANIFESTS_TO_PARSE.
platform::list_manifests() { "$PLATFORM::list_manifests"; }

# Sets the paths and ports that layout.sh declares. The API server's manifest must be the last one read.
platform::find_layout() { "$PLATFORM::find_layout"; }

# Refuses if paths depend on the API server's manifest, and it is not understood.
platform::require_api_manifest() { "$PLATFORM::require_api_manifest"; }

# Reports what limits the runbooks on this master: see domain/platform/installation.ts. Starts no process.
platform::report_installation() { "$PLATFORM::report_installation"; }

# Prints the likely unit of the container runtime, for when the kubelet's endpoint is unknown. Only for reading logs.
platform::guess_runtime_unit() { "$PLATFORM::guess_runtime_unit"; }

# Prints a regular expression for the namespaces of the components, which are separated by |.
# Arguments: COMPONENTS
platform::component_namespaces() { "$PLATFORM::component_namespaces" "$@"; }

# --- The kubelet ---

# Reports the kubelet's paths and runtime, where a site can change them.
platform::report_kubelet_layout() { "$PLATFORM::report_kubelet_layout"; }

# Reports the CA on this node that can sign the kubelet's certificate. The argument says whether one may be needed.
# Arguments: yes|no
platform::report_kubelet_issuer() { "$PLATFORM::report_kubelet_issuer" "$@"; }

# Sets CREDENTIAL_PATHS to the files and directories that may hold the kubelet's credentials.
platform::find_credential_paths() { "$PLATFORM::find_credential_paths"; }

# If the kubelet starts with a certificate embedded in its kubeconfig, points KUBELET_CERT at a copy in /run, for checks
# only.
platform::follow_embedded_certificate() { "$PLATFORM::follow_embedded_certificate"; }

# Prints the client certificate that the kubelet starts with. Its key may follow.
platform::print_kubelet_certificate() { "$PLATFORM::print_kubelet_certificate"; }

# Succeeds if the kubelet uses only this master's API server, which is not running and whose CA has signed the
# certificate.
# Arguments: PEM
platform::own_api_would_accept() { "$PLATFORM::own_api_would_accept" "$@"; }

# Succeeds if a kubelet that has a certificate still needs its bootstrap kubeconfig.
platform::needs_bootstrap_kubeconfig() { "$PLATFORM::needs_bootstrap_kubeconfig"; }

# --- The API server and certificates ---

# Sets ADMIN_KUBECONFIG and ADMIN_FLAGS. The flags select another API server, where the platform allows that.
# Arguments: [KUBECTL_FLAG...]
platform::find_admin_access() { "$PLATFORM::find_admin_access" "$@"; }

# Prints the path of each API server's current audit log, Kubernetes' own first.
platform::audit_logs() { "$PLATFORM::audit_logs"; }

# Prints the paths of the API server's encryption configuration.
platform::encryption_configs() { "$PLATFORM::encryption_configs"; }

# Prints each control plane certificate after a line "file PATH". Never prints a key.
platform::print_certificates() { "$PLATFORM::print_certificates"; }

# Reports the version of the program that renews certificates, if it is installed.
platform::report_installer() { "$PLATFORM::report_installer"; }

# Prints the version of that program, or fails.
platform::installer_version() { "$PLATFORM::installer_version"; }

# Renews the certificates in a copy of the root file system.
# Arguments: DIRECTORY
platform::renew_certificates() { "$PLATFORM::renew_certificates" "$@"; }

# --- Observing etcd ---

# Sets ETCD_GATEWAY. Afterwards, ETCD_CA, ETCD_CERT and ETCD_KEY are set too.
platform::find_etcd_gateway() { "$PLATFORM::find_etcd_gateway"; }

# Runs a command in ETCD_CONTAINER, like container::exec. etcdctl connects to ETCD_ENDPOINTS, or else to the local
# member.
# Arguments: SECONDS COMMAND...
platform::exec_in_etcd() { "$PLATFORM::exec_in_etcd" "$@"; }

# Reports the state of the etcd pod, unless an operator does. Reads $WORK_DIR/containers.
platform::report_etcd_pod() { "$PLATFORM::report_etcd_pod"; }

# Reports etcd's image and its programs, where a site can choose the image.
platform::report_etcd_image() { "$PLATFORM::report_etcd_image"; }

# Sets ETCD_SERVING_CERT and ETCD_SERVING_KEY. Call after platform::find_etcd_gateway, and before reading another
# manifest.
platform::find_etcd_serving_certificate() { "$PLATFORM::find_etcd_serving_certificate"; }

# Prints "NAME HOST [PORT]" for each known member. The argument has a line "NAME HOST" for each other master.
# Arguments: INVENTORY_PEERS
platform::list_etcd_peers() { "$PLATFORM::list_etcd_peers" "$@"; }

# Reports the flags that affect a restore, where a site can change them.
platform::report_etcd_flags() { "$PLATFORM::report_etcd_flags"; }

# Prints the path of a manifest that shows that etcd was installed on this node, or nothing.
platform::installed_etcd_manifest() { "$PLATFORM::installed_etcd_manifest"; }

# Prints the path of the latest copy of the etcd manifest, or nothing.
platform::last_etcd_manifest() { "$PLATFORM::last_etcd_manifest"; }

# --- Stopping and starting etcd ---

# Succeeds if the kubelet would start a new, empty cluster from the manifest.
platform::etcd_would_start_empty() { "$PLATFORM::etcd_would_start_empty"; }

# Succeeds if the manifest is absent and must not be restored.
platform::etcd_must_stay_stopped() { "$PLATFORM::etcd_must_stay_stopped"; }

# If an earlier run or an administrator has stopped etcd, copies the last manifest to SAVED_MANIFEST.
platform::adopt_etcd_manifest() { "$PLATFORM::adopt_etcd_manifest"; }

# Keeps what later scripts need from SAVED_MANIFEST while the manifest is absent.
platform::remember_etcd_manifest() { "$PLATFORM::remember_etcd_manifest"; }

# Reverses platform::remember_etcd_manifest. Never fails.
platform::forget_etcd_manifest() { "$PLATFORM::forget_etcd_manifest"; }

# Restarts the kubelet if it could still start etcd from the removed manifest. Succeeds only if it did.
platform::replace_kubelet() { "$PLATFORM::replace_kubelet"; }

# Runs before the kubelet is restarted to make it start etcd.
platform::prepare_kubelet_restart() { "$PLATFORM::prepare_kubelet_restart"; }

# Makes the kubelet start the etcd pod, whose manifest was just installed.
platform::ensure_etcd_starts() { "$PLATFORM::ensure_etcd_starts"; }

# --- etcd's tools ---

# Prepares platform::run_etcd_tool, even if the etcd pod is down. May start a temporary pod.
platform::find_etcd_tools() { "$PLATFORM::find_etcd_tools"; }

# Makes the kubelet start that pod.
platform::ensure_tools_pod_starts() { "$PLATFORM::ensure_tools_pod_starts"; }

# Prepares platform::run_etcd_tool from ETCD_CONTAINER, or fails.
platform::use_running_etcd_tools() { "$PLATFORM::use_running_etcd_tools"; }

# Sets RESTORE_TOOL, or refuses.
platform::find_restore_tool() { "$PLATFORM::find_restore_tool"; }

# Prints a path under ETCD_DATA_DIR as the tools see it.
# Arguments: PATH
platform::path_for_etcd_tools() { "$PLATFORM::path_for_etcd_tools" "$@"; }

# Runs a command where etcd, etcdctl and a shell are available. Returns 127 if the program is missing.
# Arguments: SECONDS COMMAND...
platform::run_etcd_tool() { "$PLATFORM::run_etcd_tool" "$@"; }

# --- Backups and restores ---

# Sets SCRATCH_DIR and SCRATCH_DIR_FOR_TOOLS. It is never on etcd's volume, which a backup must not fill.
platform::find_backup_scratch() { "$PLATFORM::find_backup_scratch"; }

# Archives the files that a restore needs beside the snapshot.
# Arguments: FILE
platform::archive_resources() { "$PLATFORM::archive_resources" "$@"; }

# Sets SITE_SNAPSHOTS to the paths where administrators commonly keep snapshots. They may not exist.
platform::find_site_snapshots() { "$PLATFORM::find_site_snapshots"; }

# Prints the images of the API server and etcd pods.
platform::static_pod_images() { "$PLATFORM::static_pod_images"; }

# Prints whether the data is from the release of the static pods: same, other or unknown.
# Arguments: DATABASE
platform::compare_release() { "$PLATFORM::compare_release" "$@"; }

# Sets ETCD_QUOTA and ETCD_QUOTA_SETTING.
platform::find_etcd_quota() { "$PLATFORM::find_etcd_quota"; }

# Stores each node's revisions of the etcd pod, according to the restored data.
# Arguments: FILE
platform::remember_pod_revisions() { "$PLATFORM::remember_pod_revisions" "$@"; }

# --- Startup ---

# Sets INSTALLED_PLATFORM, and ends the script if it is not PLATFORM.
# Another platform keeps other files under the same names: /etc/kubernetes/kubelet.conf is a kubeconfig on only one.
cpr::expect_platform() {
    local problem
    if [ -e "$ROOT/etc/kubernetes/static-pod-resources/etcd-certs/configmaps/external-etcd-pod/pod.yaml" ]; then
        INSTALLED_PLATFORM='two-node OpenShift with fencing'
    elif [ -d "$ROOT/etc/kubernetes/static-pod-resources" ] || [ -d "$ROOT/etc/machine-config-daemon" ]; then
        INSTALLED_PLATFORM=openshift
    elif [ -e "$ROOT/var/lib/kubelet/kubeadm-flags.env" ]; then
        INSTALLED_PLATFORM=kubeadm
    elif [ -d "$ROOT/var/lib/rancher/rke2/agent" ]; then
        INSTALLED_PLATFORM=RKE2
    elif [ -d "$ROOT/var/lib/rancher/k3s/agent" ]; then
        INSTALLED_PLATFORM=k3s
    elif [ -d "$ROOT/var/lib/k0s" ]; then
        INSTALLED_PLATFORM=k0s
    elif [ -d "$ROOT/var/snap/microk8s" ]; then
        INSTALLED_PLATFORM=MicroK8s
    fi
    case $INSTALLED_PLATFORM in
    '' | "$PLATFORM") return 0 ;;
    openshift | kubeadm) problem="but the inventory says $PLATFORM" ;;
    *) problem='which cpr does not support' ;;
    esac
    cpr::abort platform "this node runs $INSTALLED_PLATFORM, $problem" OtherPlatform "$INSTALLED_PLATFORM"
}

cpr::expect_platform
manifest::require_parsed
manifest::component_url LOCAL_API_URL kube-apiserver 6443
platform::find_layout
KUBELET_CERT=$KUBELET_PKI/kubelet-client-current.pem
