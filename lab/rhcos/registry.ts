import { REGISTRY } from '../base/images.ts';
import type { NodeFile } from '../node/files.ts';

const CONFIG = `version: 0.1
log:
  level: warn
  accesslog:
    disabled: true
storage:
  delete:
    enabled: true
  filesystem:
    rootdirectory: /var/lib/lab-registry
http:
  addr: :80
`;

const SERVER_UNIT = `[Unit]
Description=The registry from which the nodes pull their images

[Service]
ExecStart=/usr/bin/docker-registry serve /etc/lab-registry.yaml
`;

/** The digests must stay the same, because pods refer to them. */
const PUSH_UNIT = `[Unit]
Description=Push the container images of the control plane (first boot)
Wants=lab-registry.service
After=lab-registry.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/bash -ec '[ -e /var/lib/lab-registry/pushed ] && exit; \\
  for i in pause etcd hyperkube; do read -r name _ </opt/lab/images/$i.names; \\
  skopeo copy --quiet --retry-times 3 --preserve-digests --dest-tls-verify=false \\
  oci-archive:/opt/lab/images/$i.tar docker://$name; done; touch /var/lib/lab-registry/pushed'
`;

export const REGISTRY_UNIT = 'lab-registry.service';

/** The registry on `infra`. Its name in the nodes' /etc/hosts is that of the images: `REGISTRY`. */
export function registryFiles(): NodeFile[] {
  return [
    { path: 'etc/lab-registry.yaml', content: CONFIG },
    { path: `etc/systemd/system/${REGISTRY_UNIT}`, content: SERVER_UNIT },
    { path: 'etc/systemd/system/lab-images.service', content: PUSH_UNIT },
    { path: 'etc/systemd/system/multi-user.target.wants/lab-images.service', link: '../lab-images.service' },
  ];
}

/** The registry has no certificate. */
export const REGISTRIES_CONF = `unqualified-search-registries = []

[[registry]]
location = "${REGISTRY}"
insecure = true
`;
