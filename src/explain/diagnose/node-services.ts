// Checks a node's systemd services: those that do not run, and what is edited but not yet running.

import type { NodeServicesReport, PendingChange, ServiceReport } from '../../kubernetes/kubelet/service/report.ts';
import type { Cause } from '../causes/cause.ts';
import { type KubeObject, keyOf } from '../cluster-reader.ts';
import type { Explanation } from '../explanation.ts';
import { type Observation, record } from '../observation.ts';
import { nodeCauses, onNode } from './node-causes.ts';

const maxDiffLines = 8;
const heartbeatError = /"(?:Failed to ensure lease exists|Unable to register node).* err="(?<error>(?:[^"\\]|\\.)*)"/;

export const seenOn = (node: KubeObject, text: string, command: string) =>
  record(node, text, onNode(node.metadata.name, command));

const journalOf = (node: KubeObject, { name, log }: ServiceReport) =>
  seenOn(node, [`The journal of ${name}.service ends with:`, ...log].join('\n'), `journalctl -u ${name} -n 20`);

/** The lines that only one side of a change has, as in a diff. */
function diffOf({ path, before = '', after = '' }: PendingChange): string {
  const [older, newer] = [before.split('\n'), after.split('\n')];
  const only = (sign: string, lines: string[], others: string[]) =>
    lines
      .filter((line) => line && !others.includes(line))
      .slice(0, maxDiffLines)
      .map((line) => `${sign} ${line}`);
  return [`${path}, loaded (-) and on disk (+):`, ...only('-', older, newer), ...only('+', newer, older)].join('\n');
}

/** The fields of a cause in a service. */
function unitOf(node: KubeObject, service: ServiceReport, changes: readonly PendingChange[], ...more: Observation[]) {
  const { name, load, sub, enabled } = service;
  const state = `${name}.service is ${load}, ${enabled ? 'enabled' : 'disabled'} and ${sub}.`;
  const diffs = changes.map((change) => record(node, diffOf(change)));
  return {
    object: keyOf(node),
    instance: name,
    service: name,
    paths: changes.map(({ path }) => path),
    evidence: [seenOn(node, state, `systemctl status ${name}`), ...more, ...diffs],
  };
}

function notRunning(node: KubeObject, service: ServiceReport): Cause {
  const { load, sub, enabled, error, unitChanges } = service;
  const unit = unitOf(node, service, unitChanges, journalOf(node, service));
  if (load === 'masked') return nodeCauses.unitMasked({ ...unit, isRunning: false });
  if (load !== 'loaded') return nodeCauses.unitNotLoaded({ ...unit, isMissing: load === 'not-found' });
  return sub === 'dead' ? nodeCauses.unitStopped({ ...unit, enabled }) : nodeCauses.unitFailed({ ...unit, error });
}

/** The services that do not run, in start order: the kubelet fails without the runtime. */
export const stoppedServices = (node: KubeObject, { services }: NodeServicesReport): Cause[] =>
  services.filter(({ sub }) => sub !== 'running').map((service) => notRunning(node, service));

/** What the journal of a running kubelet shows about its missing heartbeats. */
export function silentKubelet(node: KubeObject, { services }: NodeServicesReport): Partial<Explanation> {
  const kubelet = services.find(({ name }) => name === 'kubelet');
  if (!kubelet) return {};
  const evidence = [journalOf(node, kubelet)];
  const start = kubelet.log.findLastIndex((line) => line.startsWith('Started '));
  const line = kubelet.log.slice(start + 1).findLast((each) => heartbeatError.test(each));
  const error = heartbeatError.exec(line ?? '')?.groups?.error?.replaceAll('\\"', '"');
  if (!error) return { observations: evidence };
  return { findings: [nodeCauses.kubeletRequestsFail({ object: keyOf(node), error, evidence })] };
}

/** What is edited on a node, but not in effect in a running service. */
export function unappliedTo(node: KubeObject, service: ServiceReport): Cause[] {
  const { name, load, enabled, unitChanges, settingChanges, configurationError: error } = service;
  if (load === 'masked') return [nodeCauses.unitMasked({ ...unitOf(node, service, []), isRunning: true })];
  const found: Cause[] = [];
  if (error) {
    const unit = unitOf(node, service, [], seenOn(node, error, `systemctl cat ${name}`));
    found.push(nodeCauses.unitWouldFail({ ...unit, error }));
  }
  if (unitChanges.length > 0) found.push(nodeCauses.unitChangeNotLoaded(unitOf(node, service, unitChanges)));
  if (settingChanges.length > 0) found.push(nodeCauses.unitSettingsChanged(unitOf(node, service, settingChanges)));
  if (!enabled) found.push(nodeCauses.unitDisabled(unitOf(node, service, [])));
  return found;
}
