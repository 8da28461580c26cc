// HTTP probes from a Docker node. Its container has no TLS client, so this process speaks TLS over the agent's
// connection. Like the kubelet, it does not verify certificates.

import { Duplex } from 'node:stream';
import { connect } from 'node:tls';
import { followProbe, probeNotTls } from '../../../kubernetes/cri/http-probe.ts';
import type { HttpProbe, ProbeOutcome } from '../../../kubernetes/cri/node-os.ts';
import type { Agent } from '../../machine/agent.ts';
import { type Exchange, requestHttp } from '../../v86/network/http-probe.ts';

const tlsAlert = /alert (?<description>.*)/;

export const httpProbe = (agent: Agent, probe: HttpProbe): Promise<ProbeOutcome> =>
  followProbe(probe, (request) => requestHttp(agent, request, request.scheme === 'https' ? overTls : undefined));

/** Go's message for OpenSSL's error. */
function tlsError({ code, reason }: { code?: string; reason?: string }): string {
  if (code === 'ERR_SSL_WRONG_VERSION_NUMBER' || code === 'ERR_SSL_PACKET_LENGTH_TOO_LONG') return probeNotTls;
  if (reason === undefined) return 'EOF';
  const alert = tlsAlert.exec(reason)?.groups?.['description'];
  return alert ? `remote error: tls: ${alert}` : `tls: ${reason}`;
}

const overTls: Exchange = async (stream, request) => {
  const reader = stream.stdout.getReader();
  const transport = new Duplex({
    read() {
      reader.read().then(
        ({ value }) => this.push(value ?? null),
        () => this.push(null),
      );
    },
    // If the connection has ended, reading reports that.
    write: (bytes, _, done) => void Promise.allSettled([stream.write(bytes)]).then(() => done()),
  });
  const socket = connect({ socket: transport, rejectUnauthorized: false, ALPNProtocols: ['http/1.1'] });
  const destroy = () => socket.destroy();
  socket.on('error', destroy).once('secureConnect', () => socket.write(request));
  const chunks = socket[Symbol.asyncIterator]();
  return new ReadableStream({
    async pull(controller) {
      const { done, value } = await chunks.next().catch((error) => Promise.reject(new TypeError(tlsError(error))));
      if (done) controller.close();
      else controller.enqueue(value);
    },
    cancel: () => void destroy(),
  });
};
