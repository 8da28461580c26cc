// The kubelet's probes of hosted containers, over real connections.

import { type Clock, timeoutSignal } from '../../../base/env/clock.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { closeOnAbort, type Socket } from '../../../base/lib/memory-socket.ts';
import type { Result } from '../../../base/lib/result.ts';
import {
  encodeProbe,
  followProbe,
  type ProbeResponse,
  probeTimedOut,
  readProbeResponse,
} from '../../../kubernetes/cri/http-probe.ts';
import type { HttpProbe, ProbeOutcome } from '../../../kubernetes/cri/node-os.ts';
import type { PodNetwork } from './pod-network.ts';

export async function probeTcp(network: PodNetwork, host: string, port: number): Promise<ProbeOutcome> {
  try {
    (await network.dial(network.node, host, port)).close();
    return { success: true, message: '' };
  } catch (error) {
    return { success: false, message: messageOf(error) };
  }
}

/** An HTTPS probe checks only that the port accepts a connection. */
export function probeHttp(network: PodNetwork, clock: Clock, probe: HttpProbe): Promise<ProbeOutcome> {
  return followProbe(probe, async (request): Promise<Result<ProbeResponse>> => {
    const { signal, cancel } = timeoutSignal(clock, Math.max(1, request.timeoutSeconds) * 1000);
    let socket: Socket | undefined;
    try {
      socket = closeOnAbort(await network.dial(network.node, request.host, request.port, { signal }), signal);
      if (request.scheme === 'https') return { ok: true, value: { code: 200 } };
      await socket.writable.getWriter().write(encodeProbe(request));
      return { ok: true, value: await readProbeResponse(socket.readable) };
    } catch (error) {
      return { ok: false, error: signal.aborted ? probeTimedOut : messageOf(error) };
    } finally {
      cancel();
      socket?.close();
    }
  });
}
