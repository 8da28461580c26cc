// Runs a gRPC probe from the node, with the timeout in guest time and the kubelet's messages. Upstream: pkg/probe/grpc.

import { messageOf } from '../../../base/lib/errors.ts';
import type { GrpcProbe, ProbeOutcome } from '../../../kubernetes/cri/node-os.ts';
import type { Agent } from '../../machine/agent.ts';
import { AgentError, errno } from '../../machine/agent-stream.ts';
import { checkHealth } from '../../network/grpc-health.ts';
import { asDuplex, openProbe } from '../containers/process.ts';

const unimplemented = 12;
/** By number, as Go prints them. */
const codes = (
  'OK Canceled Unknown InvalidArgument DeadlineExceeded NotFound AlreadyExists PermissionDenied ResourceExhausted ' +
  'FailedPrecondition Aborted OutOfRange Unimplemented Internal Unavailable DataLoss Unauthenticated'
).split(' ');

export async function grpcProbe(agent: Agent, probe: GrpcProbe): Promise<ProbeOutcome> {
  const { host, port, service, timeoutSeconds } = probe;
  const authority = `${host}:${port}`;
  const failure = (message: string) => ({ success: false, message });
  const stream = openProbe(agent, probe);
  try {
    await stream.started;
  } catch {
    return failure(
      `timeout: failed to connect service "${authority}" within ${timeoutSeconds}s: context deadline exceeded`,
    );
  }
  try {
    const health = await checkHealth(asDuplex(stream), { authority, service, userAgent: 'kube-probe/1.36' });
    if ('status' in health)
      return health.status === 'SERVING'
        ? { success: true, message: '' }
        : failure(`service unhealthy (responded with "${health.status}")`);
    if (health.code === unimplemented)
      return failure(
        `error: this server does not implement the grpc health protocol (grpc.health.v1.Health): ${health.message}`,
      );
    return failure(
      `error: health rpc probe failed: rpc error: code = ${codes[health.code] ?? health.code} desc = ${health.message}`,
    );
  } catch (error) {
    const ended = await stream.result.catch((reason: unknown) => reason);
    if (ended instanceof AgentError && ended.errno === errno.ETIMEDOUT)
      return failure(`timeout: health rpc did not complete within ${timeoutSeconds}s`);
    return failure(`error: health rpc probe failed: rpc error: code = Unavailable desc = ${messageOf(error)}`);
  } finally {
    stream.close();
  }
}
