// The first response of a Knative Service at zero pods, against the time to Ready of a plain pod with the same image.

import { setTimeout as sleep } from 'node:timers/promises';
import { alternate, apply, run, type Section, until } from './section.ts';

const image = 'ghcr.io/knative/helloworld-go';
const manifest = `apiVersion: serving.knative.dev/v1
kind: Service
metadata: {name: hello}
spec:
  template:
    metadata:
      annotations: {autoscaling.knative.dev/window: 6s}
    spec:
      containers: [{image: ${image}}]`;

export const coldStart: Section = async (page) => {
  await run(
    page,
    'addons enable knative-serving',
    `kubectl patch cm config-autoscaler -n knative-serving -p '{"data":{"scale-to-zero-grace-period":"1s"}}'`,
  );
  await apply(page, manifest);
  await until(page, 'kubectl wait --for=condition=Ready ksvc/hello');

  async function timeFromZero(...commands: string[]): Promise<number> {
    await until(page, "kubectl wait --for=jsonpath='{.spec.replicas}'=0 deployment/hello-00001-deployment");
    // Cuts short queue-proxy's drain period.
    await run(page, 'kubectl delete pods --all --grace-period=1');
    await sleep(1000);
    const start = performance.now();
    await run(page, ...commands);
    return performance.now() - start;
  }
  const times = await alternate(
    5,
    () => timeFromZero(`kubectl run plain --image=${image}`, 'kubectl wait --for=condition=Ready pod/plain'),
    () => timeFromZero('curl -fsS http://hello.default.127.0.0.1.sslip.io'),
  );
  return [{ name: 'Cold start / plain pod', unit: 'ms', aim: 2, ...times }];
};
