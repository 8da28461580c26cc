// The page's node process: an emulated Linux machine if the image is available, unless it is hollow or a Docker host.

import { startCoreDns } from '../../addons/coredns/index.ts';
import { startIngressNginx } from '../../addons/ingress-nginx/index.ts';
import { createV86Node } from '../../cri/v86/index.ts';
import { every } from '../../env/clock.ts';
import { openIndexedDbDisk } from '../../env/worker/indexeddb-disk.ts';
import { remoteEmulator } from '../../machine/remote-emulator.ts';
import { workerNodes } from '../config/config.ts';
import { advertiseAddress } from '../config/pki.ts';
import { apiServerUrl } from '../config/plan.ts';
import { imageDisk } from '../persistence/load-image.ts';
import { hollowMachine, nodeProcess } from './node.ts';

export const startLinuxNode = nodeProcess(async (env, plan, node, progress, { openEmulator }) => {
  if (node.runtime === 'docker') return (await import('./docker-machine.ts')).openDockerMachine(env, plan, node);
  if (plan.assets === undefined || node.runtime === 'hollow') return hollowMachine(env, plan, node);
  // its thread starts while the image is fetched
  const computer = openEmulator?.();
  const { runtime, os, machine, ethernet } = await createV86Node(env, {
    assets: plan.assets,
    peers: workerNodes(plan.config).map(({ name }) => name),
    progress,
    ...(computer ? { createEmulator: remoteEmulator(() => computer) } : {}),
    programs: {
      coredns: (host) => startCoreDns(env, host, apiServerUrl),
      'ingress-nginx': (host) => void startIngressNginx(env, host, apiServerUrl),
    },
    blobs: openIndexedDbDisk(imageDisk),
    ...(plan.pki ? { apiServer: { ...advertiseAddress, ...plan.pki.apiServer, server: apiServerUrl } } : {}),
    ...(node.memory ? { memory: node.memory } : {}),
  });
  ethernet.announce();
  // a peer may have been cut off, or still starting
  const endAnnouncing = every(env.clock, 10_000, () => ethernet.announce());
  return {
    runtime,
    os,
    kind: 'linux',
    setPaused: (paused) => (paused ? machine.pause() : machine.resume()),
    stop() {
      endAnnouncing();
      return machine.stop();
    },
  };
});
