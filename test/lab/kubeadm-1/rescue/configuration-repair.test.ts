import { test } from 'node:test';
import { apiManifest, correctedOutages } from '../../faults/outages.ts';
import { openOutageLab } from '../../support/rescue/outage-lab.ts';
import { labs } from '../../support/use-lab.ts';

const { breakAll, expectRepaired } = await openOutageLab(labs['kubeadm-1']);

for (const [name, outage] of Object.entries(correctedOutages))
  test(`${name} is repaired without a record`, async (t) => {
    await breakAll(outage);
    await expectRepaired(t, 'ConfigurationRepair');
  });

test('one rescue repairs five faults that hide each other', async (t) => {
  const outages = Object.values(correctedOutages);
  const inject = [...outages.map((one) => one.inject), 'systemctl disable containerd'].join('\n');
  await breakAll({ inject, cause: /disabled_plugins/ });
  // The first plan also enables the units.
  await expectRepaired(t, ...outages.slice(1).map(() => 'ConfigurationRepair'));
});

test('one rescue removes feature gates, and replaces a missing resolv.conf', async (t) => {
  const config = '/var/lib/kubelet/config.yaml';
  await breakAll({
    inject: String.raw`sed -i 's/^    - kube-apiserver$/&\n    - --feature-gates=BlockVolume=true/' ${apiManifest}
      sed -i /^resolvConf/d ${config}; echo 'resolvConf: /run/systemd/resolve/resolv.conf' >>${config}
      grep -q ^featureGates ${config} || echo featureGates: >>${config}
      sed -i 's/^featureGates:/&\n  CSIMigration: true/' ${config}`,
    cause: /no feature gate CSIMigration/,
  });
  await expectRepaired(t, 'ConfigurationRepair', 'ConfigurationRepair', 'ConfigurationRepair');
});
