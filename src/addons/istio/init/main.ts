// The program of istio-init: redirects the pod's TCP traffic to its proxy, and exits.

import { Flags, flagList } from '../../../base/command/flags.ts';
import type { ContainerHost } from '../../../kubernetes/cri/hosted-container.ts';
import { nftablesScript, type RedirectRules } from '../../../kubernetes/cri/redirect-rules.ts';
import { proxyPorts } from '../api/names.ts';
import { type CaptureOption, captureFlags, parsePort, parsePorts, parseRanges } from './options.ts';

export const proxyUser = 1337;

const ignoredFlag = /^--(log_|native-nftables)/;

function parseFlags(args: readonly string[]): Map<string, string> {
  const known = ['-p', '-z', '-u', '-m', ...Object.values(captureFlags)];
  const flags = new Flags(known.flatMap((flag) => flagList(`${flag.slice(1)}=`)));
  const [operand] = flags.parse(args.filter((arg) => !ignoredFlag.test(arg))).args;
  if (operand !== undefined) throw new Error(`unknown flag: ${operand}`);
  return new Map(flags.given.map(([name, value]) => [`-${name}`, value]));
}

/** The rules for the arguments of `istio-iptables`. Throws if one is invalid. */
export function captureRules(args: readonly string[]): RedirectRules {
  const flags = parseFlags(args);
  if ((flags.get('-m') ?? 'REDIRECT') !== 'REDIRECT')
    throw new Error('only the interception mode REDIRECT is implemented');
  const list = (option: CaptureOption) => flags.get(captureFlags[option]) ?? '';
  const outbound = parsePort(flags.get('-p') ?? `${proxyPorts.outbound}`);
  const inbound = parsePort(flags.get('-z') ?? `${proxyPorts.inbound}`);
  const uid = Number(flags.get('-u') ?? proxyUser);
  const ports = list('includeInboundPorts');
  const ranges = list('includeIPRanges');
  return {
    table: 'istio-proxy-nat',
    prerouting: [
      // As upstream, exclusions apply only to the wildcard.
      { comment: 'excluded inbound ports', ports: ports === '*' ? parsePorts(list('excludeInboundPorts')) : [] },
      { comment: 'inbound traffic to the proxy', ...(ports !== '*' && { ports: parsePorts(ports) }), toPort: inbound },
    ],
    output: [
      { comment: 'excluded outbound ports', ports: parsePorts(list('excludeOutboundPorts')) },
      { comment: 'from the proxy to the application', sources: ['127.0.0.6/32'] },
      { comment: 'localhost', destinations: ['127.0.0.0/8'] },
      { comment: 'the pod calls itself through a Service', loopback: true, uid, toPort: inbound },
      { comment: 'the application calls its own pod IP', loopback: true },
      { comment: 'the user of the proxy', uid },
      { comment: 'the group of the proxy', gid: uid },
      { comment: 'excluded IP ranges', destinations: parseRanges(list('excludeIPRanges')) },
      { comment: 'included outbound ports', ports: parsePorts(list('includeOutboundPorts')), toPort: outbound },
      {
        comment: 'outbound traffic to the proxy',
        ...(ranges !== '*' && { destinations: parseRanges(ranges) }),
        toPort: outbound,
      },
    ],
  };
}

export async function runIstioInit(host: ContainerHost): Promise<void> {
  const rules = captureRules(host.command.slice(2));
  host.log(`Applying these nftables rules in the pod's network namespace:\n${nftablesScript(rules).trimEnd()}`);
  await host.redirect(rules);
  host.exit(0);
}
