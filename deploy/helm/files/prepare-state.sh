# Makes the volume the inventory's directory, so that every relative path in the inventory is persistent.
# Mounted files are linked. Kubeconfigs are copied, because the worker renews their tokens.
set -euo pipefail
shopt -s nullglob
umask 077
mounted=$1
cd "$2"
if ! mkdir -p .copied; then
  echo "User $(id -u) cannot write to the volume. Set the pod's fsGroup, or change the volume's owner." >&2
  exit 1
fi

for name in *; do
  if [[ ! -e $mounted/$name ]] && [[ -e .copied/$name || $(readlink -- "$name") == "$mounted/$name" ]]; then
    rm -f -- "$name" ".copied/$name"
    echo "Removed $name, which is no longer mounted."
  fi
done

for file in "$mounted"/*; do
  name=${file##*/}
  if [[ $name != *kubeconfig* ]]; then
    if [[ -e $name && ! -L $name ]]; then
      mv -vT --backup=numbered -- "$name" "$name.replaced"
    fi
    [[ $name -ef $file ]] || ln -sfT -- "$file" "$name"
    continue
  fi
  checksum=$(sha256sum <"$file")
  # The copy has the newer token, unless the Secret has changed since it was made.
  if [[ ! -s $name ]] || [[ -s .copied/$name && $(<".copied/$name") != "$checksum" ]]; then
    install -m 600 -- "$file" .copying
    sync .copying
    mv -T -- .copying "$name"
    echo "Copied $name from its Secret."
  fi
  # Nothing is rewritten needlessly, so the worker also starts on a full volume.
  grep -qsxF "$checksum" ".copied/$name" || echo "$checksum" >".copied/$name"
done
