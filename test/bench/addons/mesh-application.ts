// The start-up time and memory of Bookinfo's six pods, with and without sidecars.

import { setTimeout as sleep } from 'node:timers/promises';
import { bookinfo } from '../../integration/addons/istio/support.ts';
import type { BareBrowser } from '../bare-browser.ts';
import { compareIdleUsage } from './memory.ts';
import { alternate, apply, run, type Section, until } from './section.ts';

const manifest = JSON.stringify({ apiVersion: 'v1', kind: 'List', items: bookinfo() });

/** Replaces the application, and returns the time from `kubectl apply` until all its pods are Ready. */
async function deploy(page: BareBrowser, injection: 'enabled' | 'disabled'): Promise<number> {
  await run(
    page,
    'kubectl delete deployments,services,serviceaccounts -l app',
    `kubectl label ns default --overwrite istio-injection=${injection}`,
  );
  await until(page, 'test -z "$(kubectl get pods -o name)"');
  await sleep(1000);
  const start = performance.now();
  await apply(page, manifest);
  await run(page, 'kubectl wait --for=condition=Available deployments --all --timeout=3m');
  const time = performance.now() - start;
  const pods = await run(page, 'kubectl get pods');
  if (pods.match(injection === 'enabled' ? /2\/2/g : /1\/1/g)?.length !== 6) throw new Error(pods);
  return time;
}

export const meshStart: Section = async (page) => {
  // Pushes to an ingress gateway would slow the baseline down.
  await run(page, 'istioctl install --set profile=minimal -y');
  const times = await alternate(
    5,
    () => deploy(page, 'disabled'),
    () => deploy(page, 'enabled'),
  );
  return [{ name: 'Six pods Ready, with / without sidecars', unit: 'ms', aim: 3, ...times }];
};

export const meshMemory: Section = async (page) => {
  const browse = () =>
    until(page, `kubectl exec deploy/ratings-v1 -- curl -fsS ${'productpage:9080/productpage '.repeat(10)}`);
  await deploy(page, 'disabled');
  await browse();
  return compareIdleUsage(page, 'Six pods with / without Istio', 1.25, async () => {
    await run(page, 'addons enable istio');
    await deploy(page, 'enabled');
    await browse();
  });
};
