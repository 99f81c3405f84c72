# check-images.sh NODE inspect|run: checks that the images in CRI-O's storage can be pulled again. `inspect` reports
# those whose manifest is unavailable. `run` refuses if there is one, or if an essential image cannot be downloaded
# completely. It leaves nothing on the node.
# uses: image-storage

cpr::expect_node "$1"
command -v skopeo >/dev/null || cpr::refuse 'skopeo is not installed, so the images cannot be checked'
images::list_all >"$WORK_DIR/images"
mapfile -t essential < <(images::list_essential)
[ ${#essential[@]} != 0 ] || cpr::refuse 'no static pod manifest names an image'
unavailable=$(images::list_unavailable "$WORK_DIR/images")
if [ "$2" = inspect ]; then
    cpr::report unavailable "$unavailable"
    cpr::finish ok
fi

cpr::remove_on_exit "$ROOT/var/tmp/cpr-image-$CPR_RUN"
for image in "${essential[@]}"; do
    [ -n "$unavailable" ] || unavailable=$(images::try download "$image")
    cpr::show_progress
done
[ -z "$unavailable" ] || cpr::refuse "an image cannot be pulled again: ${unavailable%%$'\n'*}"
cpr::report output "all $(wc -l <"$WORK_DIR/images") images are available, and the ${#essential[@]} essential ones were downloaded completely"
cpr::finish ok
