# join-token.sh NODE create|delete ID: manages this run's bootstrap token. Its secret part is the script's input.
# `kubeadm token create` would show it in the process list.
# uses: admin-api

cpr::expect_node "$1"
cpr::lock
[[ $3 =~ ^[a-z0-9]{6}$ ]] || cpr::refuse "'$3' is not a token ID"
secrets=/api/v1/namespaces/kube-system/secrets
admin_api::kubectl delete --raw "$secrets?labelSelector=control-plane-recovery%2Frun%3D$CPR_RUN" >/dev/null ||
    cpr::abort unknown "could not delete the bootstrap token: $(cpr::last_error)"
if [ "$2" = create ]; then
    base64 -d <<<"$CPR_INPUT" | jq -R --arg id "$3" --arg run "$CPR_RUN" '{apiVersion: "v1", kind: "Secret",
        metadata: {name: "bootstrap-token-\($id)", labels: {"control-plane-recovery/run": $run}},
        type: "bootstrap.kubernetes.io/token",
        stringData: {"token-id": $id, "token-secret": ., expiration: (now + 1800 | todate),
            "usage-bootstrap-authentication": "true",
            "auth-extra-groups": "system:bootstrappers:kubeadm:default-node-token"}}' |
        admin_api::kubectl create --raw "$secrets" -f - >/dev/null ||
        cpr::abort unknown "could not create the bootstrap token: $(cpr::last_error)"
fi
cpr::report output "$2d the bootstrap token $3"
cpr::finish ok
