// Serves a Linux node's captures at /capture/CALL of its console.

import type { Cancel } from '../../../base/env/clock.ts';
import type { Handler } from '../../../base/env/network.ts';
import { onAbort } from '../../../base/lib/async/on-abort.ts';
import { bufferedResponse } from '../../../base/lib/http/buffered-http.ts';
import { decodeValue, encodeValue } from '../../../kubernetes/cri/wire/calls.ts';
import type { PodSandboxes } from '../containers/pod-sandboxes.ts';
import { Capture, type CaptureHost } from './capture.ts';
import { type ProbeWait, startProbe } from './probe.ts';
import type { CaptureCalls, CaptureFilter } from './protocol.ts';

/** A capture whose client has gone ends this long after its last call. */
const lifetimeMs = 120_000;

interface Session {
  capture: Capture;
  wait?: ProbeWait;
  cancelExpiry?: Cancel;
}

export function captureServer(host: CaptureHost, sandboxes: PodSandboxes): Handler {
  const sessions = new Map<number, Session>();

  /** Ignores errors: there is no caller to report them to, and stopping fails if the machine has stopped. */
  function stopQuietly(filter: CaptureFilter): void {
    calls.stop(filter).catch(() => {});
  }

  /** Returns the running session and restarts its expiry timer. */
  function renew(filter: CaptureFilter): Session {
    const session = sessions.get(filter.port);
    if (!session) throw new Error(`the capture on ${host.env.name} ended early`);
    session.cancelExpiry?.();
    session.cancelExpiry = host.machine.clock.after(lifetimeMs, () => stopQuietly(filter));
    return session;
  }

  const calls: CaptureCalls = {
    async start(filter) {
      if (sessions.has(filter.port)) throw new Error(`another capture on ${host.env.name} uses port ${filter.port}`);
      sessions.set(filter.port, { capture: new Capture(host, filter) });
      const { capture } = renew(filter);
      onAbort(capture.signal, () => stopQuietly(filter));
      await capture.start();
    },
    async probe(filter, podUid, target) {
      const sandbox = sandboxes.list().find(({ status }) => status.metadata.uid === podUid && status.state === 'ready');
      if (!sandbox) throw new Error(`the pod has no network namespace on ${host.env.name}`);
      const session = renew(filter);
      session.wait = startProbe(
        { ...host, filter, directory: sandbox.directory, signal: session.capture.signal },
        target,
      );
      return session.wait(0);
    },
    async extend(filter, seconds) {
      const { wait } = renew(filter);
      if (!wait) throw new Error(`the capture on ${host.env.name} has made no connection`);
      return wait(seconds);
    },
    collect: (filter) => renew(filter).capture.collect(),
    async stop({ port }) {
      const session = sessions.get(port);
      sessions.delete(port);
      session?.cancelExpiry?.();
      await session?.capture.stop();
    },
  };

  return async (request) => {
    const name = new URL(request.url).pathname.split('/')[2] as keyof CaptureCalls;
    if (!Object.hasOwn(calls, name)) throw new Error(`unknown capture call ${name}`);
    const result = await Reflect.apply(calls[name], calls, decodeValue(await request.text()) as unknown[]);
    return bufferedResponse(encodeValue(result), { headers: {} });
  };
}
