// Serves a Linux node's captures at /capture/CALL of its console.

import type { Handler } from '../../../env/network.ts';
import { onAbort } from '../../../lib/async/on-abort.ts';
import { bufferedResponse } from '../../../lib/http/buffered-http.ts';
import { decodeValue, encodeValue } from '../../wire/calls.ts';
import type { PodSandboxes } from '../containers/pod-sandboxes.ts';
import { Capture, type CaptureHost } from './capture.ts';
import { runProbe } from './probe.ts';
import type { CaptureCalls, CaptureFilter } from './protocol.ts';

/** A capture whose client has gone ends after this time. */
const lifetimeMs = 120_000;

export function captureServer(host: CaptureHost, sandboxes: PodSandboxes): Handler {
  const captures = new Map<number, Capture>();

  function running({ port }: CaptureFilter): Capture {
    const capture = captures.get(port);
    if (!capture) throw new Error(`the capture on ${host.env.name} ended early`);
    return capture;
  }

  const calls: CaptureCalls = {
    async start(filter) {
      if (captures.has(filter.port)) throw new Error(`another capture on ${host.env.name} uses port ${filter.port}`);
      const capture = new Capture(host, filter);
      captures.set(filter.port, capture);
      const cancelExpiry = host.machine.clock.after(lifetimeMs, () => void calls.stop(filter).catch(() => {}));
      onAbort(capture.signal, () => {
        cancelExpiry();
        calls.stop(filter).catch(() => {});
      });
      await capture.start();
    },
    async probe(filter, podUid, target) {
      const sandbox = sandboxes.list().find(({ status }) => status.metadata.uid === podUid && status.state === 'ready');
      if (!sandbox) throw new Error(`the pod has no network namespace on ${host.env.name}`);
      return runProbe({ ...host, filter, directory: sandbox.directory, signal: running(filter).signal }, target);
    },
    collect: (filter) => running(filter).collect(),
    async stop({ port }) {
      const capture = captures.get(port);
      captures.delete(port);
      await capture?.stop();
    },
  };

  return async (request) => {
    const name = new URL(request.url).pathname.split('/')[2] as keyof CaptureCalls;
    if (!Object.hasOwn(calls, name)) throw new Error(`unknown capture call ${name}`);
    const result = await Reflect.apply(calls[name], calls, decodeValue(await request.text()) as unknown[]);
    return bufferedResponse(encodeValue(result), { headers: {} });
  };
}
