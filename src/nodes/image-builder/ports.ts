// Parses the operands of EXPOSE.

import { maxPort } from '../../base/lib/integer-limits.ts';
import { isIp } from '../../kubernetes/api/names.ts';
import { withHint } from './problems.ts';

const portRange = /^\+?(?<from>\d+)(?:-\+?(?<to>\d+))?$/;
const protocols = ['tcp', 'udp', 'sctp'];

function parseRange(text: string): { first: number; count: number } | undefined {
  const { from, to = from } = portRange.exec(text)?.groups ?? {};
  const [first, last] = [Number(from), Number(to)];
  return first <= last && last <= maxPort ? { first, count: last - first + 1 } : undefined;
}

/** Why BuildKit refuses the [IP:]PORT of the host, which has no effect on the image. */
function hostProblem(parts: string[], port: string, count: number): string | undefined {
  const address = parts
    .slice(0, -1)
    .join(':')
    .replace(/^\[(.*)\]$/, '$1');
  if (address && !isIp(address)) return `invalid IP address: ${address}`;
  const hostPort = parts.at(-1);
  if (!hostPort) return undefined;
  const range = parseRange(hostPort);
  if (!range) return `invalid hostPort: ${hostPort}`;
  const fits = count === 1 || range.count === count;
  return fits ? undefined : `invalid ranges specified for container and host Ports: ${port} and ${hostPort}`;
}

/** "80-81" gives "80/tcp" and "81/tcp". */
export function portsOf(text: string): string[] {
  const parts = text.split(':');
  const [port = '', given] = (parts.pop() ?? '').split('/');
  const protocol = given?.toLowerCase() || 'tcp';
  if (!protocols.includes(protocol)) throw new Error(`invalid port: "${text}": invalid proto: ${given}`);
  const range = parseRange(port);
  if (!range) throw new Error(`invalid containerPort: ${port || text}`);

  const problem = hostProblem(parts, port, range.count);
  if (problem) throw new Error(withHint(problem, `Write EXPOSE ${port}. The host's port belongs in docker run -p.`));
  return Array.from({ length: range.count }, (_, index) => `${range.first + index}/${protocol}`);
}
