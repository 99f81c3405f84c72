import assert from 'node:assert/strict';
import { it } from 'node:test';
import { parseBlockedPorts } from '../../../../activities/cluster/host/parse-firewall.ts';

const drop = '-A INPUT -p tcp -m tcp --dport 6443 -j DROP';

/** The chains through which ufw sends a new connection. */
const ufw = (...allowed: string[]) => [
  '-P INPUT DROP',
  '-A INPUT -m conntrack --ctstate NEW -m comment --comment "kubernetes -j ACCEPT" -j KUBE-EXTERNAL-SERVICES',
  '-A INPUT -j ufw-before-input',
  '-A ufw-before-input -i lo -j ACCEPT',
  '-A ufw-before-input -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT',
  '-A ufw-before-input -m conntrack --ctstate INVALID -j DROP',
  '-A ufw-before-input -p icmp -m icmp --icmp-type 8 -j ACCEPT',
  '-A ufw-before-input -j ufw-not-local',
  '-A ufw-before-input -j ufw-user-input',
  '-A ufw-not-local -m addrtype --dst-type LOCAL -j RETURN',
  '-A ufw-not-local -j DROP',
  '-A ufw-user-input -p tcp -m tcp --dport 22 -j ACCEPT',
  ...allowed.map((match) => `-A ufw-user-input ${match} -j ACCEPT`),
];

const cases: [name: string, rules: string[], closedTo?: 'itself' | 'others'][] = [
  ['no rules', ['-P INPUT ACCEPT']],
  ['a dropped port', [drop], 'itself'],
  [
    'a port that is rejected except on loopback',
    ['-A INPUT ! -i lo -p tcp -m tcp --dport 6443 -j REJECT --reject-with tcp-reset'],
    'others',
  ],
  ['a port that is dropped for one network', ['-A INPUT -s 10.0.0.0/8 -p tcp -m tcp --dport 6443 -j DROP']],
  [
    'a port that is dropped except for one network',
    ['-A INPUT ! -s 10.0.0.0/8 -p tcp -m tcp --dport 6443 -j DROP'],
  ],
  ['a rule that accepts before one that drops', [drop.replace('DROP', 'ACCEPT'), drop]],
  ['a match that is not understood', ['-A INPUT -m set --match-set clients src -j ACCEPT', drop]],
  ['a chain that may return early', ['-A INPUT -j a', '-A a -s 10.0.0.1/32 -j RETURN', '-A a -j DROP']],
  ['ufw with only SSH', ufw(), 'others'],
  ['ufw with a range of ports', ufw('-p tcp -m multiport --dports 80,6000:7000')],
  ['ufw with the network of the pods', ufw('-i cni0')],
  ['ufw with the port for UDP', ufw('-p udp -m udp --dport 6443'), 'others'],
];

for (const [name, rules, closedTo] of cases)
  it(`${name}: ${closedTo ? `closed to ${closedTo}` : 'not certain to be closed'}`, () => {
    const [blocked] = parseBlockedPorts(rules.join('\n'), [6443]);
    assert.equal(blocked && (blocked.isLocal ? 'itself' : 'others'), closedTo);
  });
