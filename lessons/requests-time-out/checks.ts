// The checks judge the daemons' settings against the faults of start/steps.txt, so clearing the faults solves nothing.

import { type Check, isReady, type Look, type Verdict } from '../../src/lessons/check.ts';
import { flannelDaemons, flannelRunsWith, type Settings } from '../_helpers/flannel.ts';
import { podNamed, podsOf, readyEndpoints } from '../_helpers/queries.ts';

const blockedPort = 8472;
const routerMtu = 1400;

const crossesRouter = ({ backend, port }: Settings) => backend === 'vxlan' && port !== 0 && port !== blockedPort;
const fitsRouter = (settings: Settings) => crossesRouter(settings) && (settings.mtu ?? Infinity) <= routerMtu;

/** `symptom` is the message until the learner has found the right setting. It names no cause. */
async function isRepaired(look: Look, works: (settings: Settings) => boolean, symptom: string): Promise<Verdict> {
  const frontend = await podNamed(look, 'frontend');
  const reports = await podsOf(look, 'reports');
  if (frontend?.spec.nodeName !== 'node-1' || reports.some(({ spec }) => spec.nodeName !== 'node-3'))
    return 'frontend must run on node-1, and reports on node-3.';
  if (!isReady(frontend) || (await readyEndpoints(look, 'reports')) === 0) return 'The pods are not ready yet.';

  const { blockedUdpPorts, mtu } = look.cluster.faults.router;
  const isActive = blockedUdpPorts?.includes(blockedPort) && mtu === routerMtu;
  const failure = isActive
    ? symptom
    : "The incident's faults were cleared, by hand, by a reload or by leaving the lesson. Reset restores them.";
  const verdict = await flannelRunsWith(look, (settings) => works(settings) || failure);
  if (verdict !== true) return verdict;
  const { running } = await flannelDaemons(look);
  return new Set(running.map(({ port }) => port)).size === 1 || 'The daemons use different ports.';
}

export const checks: Record<string, Check> = {
  connected: (look) => isRepaired(look, crossesRouter, 'Packets from frontend do not reach reports.'),
  exported: (look) => isRepaired(look, fitsRouter, 'The export does not reach frontend.'),
};
