// Runs an HTTP probe from the node, with the timeout in guest time. Certificates are not verified.

import type { Result } from '../../../base/lib/result.ts';
import {
  encodeProbe,
  followProbe,
  maxRedirects,
  type ProbeResponse,
  probeNotTls,
  probeTimedOut,
  readProbeResponse,
  redirects,
  resolveLocation,
} from '../../../kubernetes/cri/http-probe.ts';
import type { HttpProbe, ProbeOutcome } from '../../../kubernetes/cri/node-os.ts';
import type { Agent } from '../../machine/agent.ts';
import { AgentError, type AgentStream, errno } from '../../machine/agent-stream.ts';
import { dialError, openProbe } from '../containers/process.ts';

const statusLine = /^\s*HTTP\/1\.[01] (?<status>\d{3})/;
const locationLine = /^\s*location:\s*(?<location>\S+)/i;
const tlsAlert = /alert code \d+\): (?<description>.*)/;

export const httpProbe = (agent: Agent, probe: HttpProbe): Promise<ProbeOutcome> =>
  followProbe(probe, (request) => (request.scheme === 'https' ? requestHttps : requestHttp)(agent, request));

/** The responses in the log of `wget -S`. */
function readHeads(text: string): ProbeResponse[] {
  const heads: ProbeResponse[] = [];
  for (const line of text.split(/\r?\n/)) {
    const status = statusLine.exec(line)?.groups?.['status'];
    const location = locationLine.exec(line)?.groups?.['location'];
    const last = heads.at(-1);
    if (status) heads.push({ code: Number(status) });
    else if (location && last) last.location ??= location;
  }
  return heads;
}

/** Sends a request over a connection. The response's bytes fail with a TypeError that has Go's message. */
export type Exchange = (
  stream: Pick<AgentStream, 'write' | 'stdout'>,
  request: Uint8Array,
) => Promise<ReadableStream<Uint8Array>>;

const inPlainText: Exchange = async (stream, request) => {
  await stream.write(request);
  return stream.stdout;
};

/** Resolves with the response's head, or with Go's error message. */
export async function requestHttp(
  agent: Agent,
  request: HttpProbe,
  exchange = inPlainText,
): Promise<Result<ProbeResponse>> {
  const { host, port } = request;
  const stream = openProbe(agent, request);
  try {
    await stream.started;
    return await readProbeResponse(await exchange(stream, encodeProbe(request))).then(
      (response) => ({ ok: true, value: response }),
      async (error) => {
        if (!(error instanceof TypeError)) throw error;
        if (error.message === 'EOF') await stream.result; // rejects with the cause, if there is one
        return { ok: false, error: error.message };
      },
    );
  } catch (error) {
    const timedOut = error instanceof AgentError && error.errno === errno.ETIMEDOUT;
    return { ok: false, error: timedOut ? probeTimedOut : dialError(error, host, port) };
  } finally {
    stream.close();
  }
}

/**
 * Uses the node's wget, which, like the kubelet, skips certificate verification. wget follows redirects itself, so the
 * first redirect to another host decides the result.
 */
async function requestHttps(
  agent: Agent,
  { host, port, path, headers, timeoutSeconds, deadline }: HttpProbe,
): Promise<Result<ProbeResponse>> {
  const hasUserAgent = headers.some(({ name }) => name.toLowerCase() === 'user-agent');
  const all = hasUserAgent ? headers : [...headers, { name: 'User-Agent', value: 'kube-probe/1.36' }];
  const command = ['/bin/busybox', 'wget', '-S', '-O', '/dev/null'];
  for (const { name, value } of all) command.push('--header', `${name}: ${value}`);
  command.push(`https://${host}:${port}${path}`);
  const { stderr, timedOut } = await agent.run({ command, timeout: Math.max(1, timeoutSeconds) * 1000, deadline });
  const output = new TextDecoder().decode(stderr);
  const heads = readHeads(output);
  const externalRedirect = heads.find(({ code, location }) => {
    const next = redirects.has(code) && location ? resolveLocation(location, `https://${host}:${port}`) : undefined;
    return next !== undefined && next.hostname !== host;
  });
  if (externalRedirect) return { ok: true, value: externalRedirect };
  if (timedOut) return { ok: false, error: probeTimedOut };
  if (/too many redirect/i.test(output)) return { ok: false, error: `stopped after ${maxRedirects} redirects` };
  const code = heads.at(-1)?.code;
  if (code === undefined) return { ok: false, error: wgetError(output, host, port) };
  return { ok: true, value: { code } };
}

/** Converts wget's error output to Go's message. */
export function wgetError(output: string, host: string, port: number): string {
  if (/connection refused/i.test(output)) return `dial tcp ${host}:${port}: connect: connection refused`;
  if (/no route to host/i.test(output)) return `dial tcp ${host}:${port}: connect: no route to host`;
  if (/bad TLS record/i.test(output)) return probeNotTls;
  const alert = tlsAlert.exec(output)?.groups?.['description'];
  if (alert) return `remote error: tls: ${alert}`;
  const lastLine = output.trim().split('\n').at(-1) ?? '';
  return lastLine.replace(/^wget: /, '') || 'EOF';
}
