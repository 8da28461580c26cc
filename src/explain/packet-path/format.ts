// The text form of a PacketPath.

import type { Hop, PacketHeader, PacketPath } from './model.ts';

const controlCharacter = /\p{Cc}/gu;
const phaseTitles: Record<Hop['phase'], string> = { dns: 'DNS', request: 'Request', reply: 'Reply' };

function formatHeader({ protocol, source, destination, flags, length }: PacketHeader): string {
  let text = `${protocol} ${source} > ${destination}`;
  if (flags) text += ` [${flags}]`;
  if (length) text += `, ${length} bytes`;
  return text;
}

/** Headers are printed where they begin or change, and the description where the connection fails. */
function detailsOf({ kind, packet, before, outer, rules = [], objects = [], failure }: Hop): string[] {
  const showsPacket = packet && (before || failure || kind === 'pod' || kind === 'encapsulate');
  const showsObjects = ['service', 'policy', 'proxy'].includes(kind) && objects.length > 0;
  const details: string[] = [];
  if (showsPacket && outer) {
    details.push(`outer ${formatHeader(outer)}, VNI ${outer.vni}`, `inner ${formatHeader(packet)}`);
  } else if (showsPacket) {
    details.push(formatHeader(packet));
  }
  details.push(...rules);
  if (showsObjects) details.push(objects.map(({ kind, name }) => `${kind}/${name}`).join(', '));
  return details;
}

export function formatPath({ request, summary, hops, notes }: PacketPath): string {
  const placeOf = ({ node, rack }: Hop) => node ?? rack ?? '';
  const widthOf = (texts: string[]) => Math.max(0, ...texts.map(({ length }) => length));
  const placeWidth = widthOf(hops.map(placeOf));
  const kindWidth = widthOf(hops.map(({ kind }) => kind));

  const lines = [`Trace from pod ${request.namespace}/${request.pod} to ${request.destination}`];
  for (const [i, hop] of hops.entries()) {
    if (hop.phase !== hops[i - 1]?.phase) lines.push('', phaseTitles[hop.phase]);
    const failure = hop.failure ? `  ${hop.failure.replace('-', ' ').toUpperCase()}` : '';
    const columns = [
      String(i + 1).padStart(3),
      placeOf(hop).padEnd(placeWidth),
      hop.kind.padEnd(kindWidth),
      hop.label + failure,
    ];
    lines.push(columns.join('  '), ...detailsOf(hop).map((detail) => `       ${detail}`));
  }
  lines.push('', summary, ...notes.map((note) => `Note: ${note}`));
  // Rule comments and error texts come from the cluster, and must not carry escape sequences into a terminal.
  return lines.map((line) => `${line.replace(controlCharacter, ' ')}\n`).join('');
}
