// The causes on a node: its conditions, its systemd services, and the versions of its packages.

import { pluralize } from '../../base/lib/pluralize.ts';
import { shellQuote } from '../../base/lib/shell-quote.ts';
import { defineCauses } from '../causes/cause.ts';
import { code, formatList, type ObjectKey, sentence } from '../explanation.ts';

/** By how many minor versions a kubelet may be older than the API server. */
export const maxKubeletSkew = 3;

/** Matches a version, or the tag of an image. */
export const minorVersion = /v1\.(?<minor>\d+)[^/]*$/;
export const minorOf = (version: string): number => Number(minorVersion.exec(version)?.groups?.minor);

export const pressures: Record<string, string> = {
  MemoryPressure: 'memory',
  DiskPressure: 'disk space',
  PIDPressure: 'process IDs',
};

/** A command that runs on the node. */
export const onNode = (node: string, command: string): string => `ssh ${node} ${shellQuote(command)}`;

const sudo = (text: string, { name }: ObjectKey, ...commands: string[]) => ({
  text,
  command: onNode(name, commands.map((command) => `sudo ${command}`).join(' && ')),
  outsidePod: true,
});

interface OfService {
  object: ObjectKey;
  service: string;
}

type Changed = OfService & { paths: readonly string[] };

const reload = ({ object, service }: OfService, name = service) =>
  sudo(`Reload systemd, and restart ${name}.`, object, 'systemctl daemon-reload', `systemctl restart ${service}`);

const unmask = (text: string, { object, service }: OfService) =>
  sudo(text, object, `systemctl unmask ${service}`, `systemctl enable --now ${service}`);

const namesOf = ({ paths }: Changed) => formatList(paths.map(code));

/** The steps that upgrade a node's kubelet. */
function upgradeSteps(from: string, to: string): string[] {
  const install = (name: string) => `apt-get install -y --allow-change-held-packages ${name}=${to.slice(1)}-1.1`;
  const repository = `sed -i "s/v1\\.[0-9]*/v1.${minorOf(to)}/" /etc/apt/sources.list.d/kubernetes.list`;
  return [
    ...(minorOf(from) === minorOf(to) ? [] : [repository]),
    'apt-get update',
    install('kubeadm'),
    'kubeadm upgrade node',
    install('kubelet'),
    'systemctl daemon-reload',
    'systemctl restart kubelet',
  ];
}

/** The versions of a node's running kubelet, of an installed package, and of an API server. */
type Versions<Names extends string> = { object: ObjectKey } & Record<Names, string>;

export const nodeCauses = defineCauses({
  nodeUnderPressure: ({ conditions }: { conditions: readonly string[] }) =>
    `It is low on ${formatList(conditions.map((type) => pressures[type] ?? type))}: new pods are scheduled there only if they tolerate its taint, and the kubelet may evict running ones.`,
  nodeIsCordoned: ({ object, pods }: { object: ObjectKey; pods: number }) => ({
    text: `It is ready, but cordoned: it keeps its ${pluralize(pods, 'pod')} and is unschedulable for new ones.`,
    advice: { text: 'Uncordon the node.', command: `kubectl uncordon ${object.name}` },
  }),
  kubeletRequestsFail: ({ error }: { error: string }) =>
    `The kubelet runs, but its requests to the API server fail: ${code(error)}.`,

  unitMasked: (unit: OfService & { isRunning: boolean }) =>
    unit.isRunning
      ? {
          text: `${unit.service}.service runs, but is masked, so it cannot be started again.`,
          advice: unmask(`Unmask ${unit.service}.`, unit),
        }
      : {
          text: `${unit.service}.service is masked, so it cannot be started.`,
          advice: unmask('Unmask and start it.', unit),
        },
  unitNotLoaded: ({ object, service, isMissing }: OfService & { isMissing: boolean }) => ({
    text: `${service}.service has ${isMissing ? 'no' : 'an invalid'} unit file.`,
    advice: {
      text: 'Correct the unit, then reload systemd.',
      command: onNode(object.name, `systemctl cat ${service}`),
    },
  }),
  unitStopped: ({ object, service, enabled }: OfService & { enabled: boolean }) => ({
    text: `${service}.service is stopped${enabled ? '' : ' and disabled'}.`,
    advice: enabled
      ? sudo('Start it.', object, `systemctl start ${service}`)
      : sudo('Enable and start it.', object, `systemctl enable --now ${service}`),
  }),
  unitFailed(unit: Changed & { error: string | undefined }) {
    const text = `${unit.service}.service failed at its last start${unit.error ? `: ${code(unit.error)}` : ''}.`;
    if (unit.paths.length === 0) return text;
    return { text: `${text} systemd has not loaded the change to ${namesOf(unit)} yet.`, advice: reload(unit) };
  },
  unitWouldFail: ({ service, error }: OfService & { error: string }) => ({
    text: `${service}.service still runs with its old configuration, and would fail at its next start: ${sentence(error)}`,
    advice: 'Correct the file before you restart the service.',
  }),
  unitChangeNotLoaded: (unit: Changed) => ({
    text: `systemd has not loaded the change to ${namesOf(unit)}, so ${unit.service}.service does not use it, even after a restart.`,
    advice: reload(unit),
  }),
  unitSettingsChanged: (unit: Changed) => ({
    text: `The settings of ${unit.service}.service have changed in ${namesOf(unit)} since it started, and it reads them only at its start.`,
    advice: sudo(`Restart ${unit.service}.`, unit.object, `systemctl restart ${unit.service}`),
  }),
  unitDisabled: ({ object, service }: OfService) => ({
    text: `${service}.service runs, but is disabled, so it will not start after a reboot.`,
    advice: sudo(`Enable ${service}.`, object, `systemctl enable ${service}`),
  }),

  kubeletNotRestarted: ({ object, installed, kubelet }: Versions<'installed' | 'kubelet'>) => ({
    text: `The kubelet package is ${installed}, but the running kubelet is still ${kubelet}, the version that \`kubectl get nodes\` shows. The service has not been restarted since the package was installed.`,
    advice: reload({ object, service: 'kubelet' }, 'the kubelet'),
  }),
  kubeletAhead: ({ object, kubelet, server }: Versions<'kubelet' | 'server'>) => ({
    text: `Its kubelet, ${kubelet}, is newer than an API server, v1.${minorOf(server)}. This is not supported: the kubelet may use fields and APIs that the server does not have.`,
    advice: `Upgrade every control-plane node first, or install the kubelet of v1.${minorOf(server)} on ${object.name} and restart it.`,
  }),
  kubeletPackageAhead: ({ installed, kubelet, server }: Versions<'installed' | 'kubelet' | 'server'>) => ({
    text: `The kubelet package, ${installed}, is newer than an API server, v1.${minorOf(server)}. The running kubelet is still ${kubelet}, but its next start would create a version skew that is not supported.`,
    advice: `Upgrade every control-plane node before you restart the kubelet, or install the kubelet of v1.${minorOf(server)} again.`,
  }),
  kubeletBehind({ object, kubelet, server }: Versions<'kubelet' | 'server'>) {
    const isTooOld = minorOf(server) - minorOf(kubelet) > maxKubeletSkew;
    const support = isTooOld
      ? `A kubelet may be at most ${maxKubeletSkew} minor versions older.`
      : 'That skew is supported.';
    return {
      text: `Its kubelet, ${kubelet}, is behind the control plane, ${server}: kubeadm does not upgrade the kubelet package of any node. ${support}`,
      advice: sudo('Upgrade the node while it is drained.', object, ...upgradeSteps(kubelet, server)),
    };
  },
  upgradeNotApplied({ object, installed, server, isFirst }: Versions<'installed' | 'server'> & { isFirst: boolean }) {
    const command = isFirst ? `kubeadm upgrade apply ${installed} -y` : 'kubeadm upgrade node';
    return {
      text: `The kubeadm package is ${installed}, but the node's API server is still ${server}: installing kubeadm upgrades no component.`,
      advice: sudo('Upgrade its control plane.', object, command),
    };
  },
});
