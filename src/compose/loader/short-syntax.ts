// The strings that stand for ports, mounts and commands.

import { errorAt, fail, type Path, type Rule, text } from './rules.ts';

/** [[IP:][HOST[-HOST]]:]CONTAINER[-CONTAINER][/PROTOCOL] */
export function parsePorts(value: string, path: Path): object[] {
  const [, ip, host, container = '', protocol] =
    /^(?:(?:\[?(.*?)\]?:)?([^:]*):)?([^:/]*)(?:\/(.*))?$/.exec(value) ?? [];
  const range = (ports: string, role: string) => {
    const [first = 0, last = first] = ports.split('-').map(Number);
    if (!/^\d+(-\d+)?$/.test(ports) || first > last || last > 65535) throw errorAt(path, `invalid ${role}: ${ports}`);
    return Array.from({ length: last - first + 1 }, (_, index) => first + index);
  };
  const [targets, hosts] = [range(container, 'containerPort'), host && range(host, 'hostPort')];
  if (hosts && targets.length > 1 && hosts.length !== targets.length) {
    throw errorAt(path, `invalid ranges specified for container and host Ports: ${container} and ${host}`);
  }
  return targets.map((target, index) => {
    const published = hosts && { published: targets.length > 1 ? hosts[index] : host };
    return { ...(ip && { host_ip: ip }), target, ...published, protocol: protocol?.toLowerCase() ?? 'tcp' };
  });
}

/** [SOURCE:]TARGET[:OPTIONS] */
export function parseMount(value: string, { path }: { path: Path }): object {
  if (value.split(':').includes('')) throw errorAt(path, `invalid spec: ${value}: empty section between colons`);
  const [source = '', target, options = ''] = value.split(':');
  if (target === undefined) return { type: 'volume', target: source, volume: {} };
  const type = /^[./~]/.test(source) ? 'bind' : 'volume';
  const [selinux] = (type === 'bind' && /\bz\b/i.exec(options)) || [];
  const details = { ...(selinux && { selinux }), ...(/\bnocopy\b/.test(options) && { nocopy: true }) };
  return { type, source, target, ...(/\bro\b/.test(options) && { read_only: true }), [type]: details };
}

/** No shell runs a command, and Compose drops everything from its first operator on. */
export const splitCommand: Rule<string[]> = (value, at) => {
  const words: string[] = text(value, at).match(/(?:[^\s"'\\;&|<>]|\\.|"(?:[^"\\]|\\.)*"|'[^']*')+|\S/gs) ?? [];
  if (words.some((word) => /^["'\\]$/.test(word))) fail(at, 'has an unclosed quote: invalid command line string');
  const [operator] = words.splice([...words, ';'].findIndex((word) => /^[;&|<>]$/.test(word)));
  if (operator) at.warn(`${at.path.join('.')} ends at "${operator}", as no shell runs it. Use sh -c "..."`, at.path);
  const unquote = (_: string, char?: string, double?: string, single = '') =>
    char ?? double?.replace(/\\(.)/gs, '$1') ?? single;
  return words.map((word) => word.replace(/\\(.)|"((?:[^"\\]|\\.)*)"|'([^']*)'/gs, unquote));
};
