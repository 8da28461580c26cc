// The conformance suite of runtimes on a real Docker Engine. Skipped where none can be started.

import { ScaledClock } from '../../base/env/scaled-clock.ts';
import { HttpClientLink, HttpServerLink } from '../../base/lib/http/http-link.ts';
import type { Link } from '../../base/lib/http/link.ts';
import { skipIf } from '../../base/lib/testing/skip.ts';
import { testContainerRuntime } from '../../kubernetes/cri/testing/conformance.ts';
import { remoteNode } from '../../kubernetes/cri/wire/client.ts';
import { serveNode } from '../../kubernetes/cri/wire/server.ts';
import { createDockerNode, type DockerNode } from './index.ts';
import { noEngine, startTestEngine } from './testing/engine.ts';

/** Routes every call through the wire protocol. */
function overTheWire({ runtime, os }: Pick<DockerNode, 'runtime' | 'os'>) {
  const handler = serveNode(runtime, os);
  const [near, far] = wire();
  new HttpServerLink(far, handler);
  const link = new HttpClientLink(near);
  const clock = new ScaledClock();
  const fetch = (path: string, init: RequestInit) => link.fetch(`http://docker${path}`, init);
  return remoteNode({ fetch, clock, clusterClock: clock });
}

/** A connection within this process. */
function wire(): [Link, Link] {
  const make = (): Link => ({ send: () => {}, onmessage: undefined, onclose: undefined, close: () => {} });
  const ends: [Link, Link] = [make(), make()];
  const [one, other] = ends;
  one.send = (message) => queueMicrotask(() => other.onmessage?.(structuredClone(message)));
  other.send = (message) => queueMicrotask(() => one.onmessage?.(structuredClone(message)));
  return ends;
}

for (const [name, reach] of Object.entries({ docker: (node: DockerNode) => node, 'docker, over a wire': overTheWire }))
  if (noEngine) skipIf(noEngine).test(`container runtime: ${name}`, () => {});
  else
    testContainerRuntime(
      name,
      async () => {
        const engine = await startTestEngine();
        // The suite has a pod with hostNetwork.
        const settings = { hostAccess: 'allowed' } as const;
        const node = createDockerNode(new ScaledClock(), {
          socketPath: engine.socketPath,
          nodeName: 'node-1',
          settings,
        });
        return {
          ...reach(node),
          pass: (milliseconds: number) => new Promise((resolve) => setTimeout(resolve, milliseconds)),
          close: async () => {
            await node.clear();
            await engine.stop();
          },
        };
      },
      // The engine has no network. Pulls are tested against a local registry in runtime/images.integration.test.ts.
      { registry: false, nodeHosts: /^127\.0\.0\.1\tlocalhost\n.*\tnode-1\n$/s },
    );
