// Content negotiation by the Accept header (apiserver/pkg/endpoints/handlers/negotiation).

import { memoize } from '../../../base/lib/memoize.ts';
import { newNotAcceptable } from '../../api/status.ts';

type Encoding = 'json' | 'yaml' | 'protobuf';

export interface Negotiated {
  encoding: Encoding;
  /** "Table", "PartialObjectMetadata", "PartialObjectMetadataList", "APIGroupDiscoveryList" or ''. */
  as: string;
  /** The version of the `as` representation: "v1", "v1beta1" or "v2". */
  version: string;
  pretty: boolean;
}

const encodings: Record<string, Encoding> = {
  'application/json': 'json',
  'application/yaml': 'yaml',
  'application/vnd.kubernetes.protobuf': 'protobuf',
  '*/*': 'json',
  'application/*': 'json',
};

interface Clause {
  type: string;
  parameters: Map<string, string>;
  q: number;
}

const parseAccept = memoize((header): readonly Clause[] => {
  const clauses = header.split(',').map((part): Clause => {
    const [type = '', ...rest] = part.split(';').map((piece) => piece.trim());
    const parameters = new Map<string, string>();
    for (const piece of rest) {
      const [name = '', value = ''] = piece.split('=');
      parameters.set(name, value);
    }
    return { type: type.toLowerCase(), parameters, q: Number(parameters.get('q') ?? 1) };
  });
  const acceptable = clauses.filter(({ q }) => q > 0 || Number.isNaN(q));
  // At equal q, specific types precede wildcards. The stable sort otherwise keeps the client's order.
  return acceptable.sort((a, b) => b.q - a.q || wildcardRank(a.type) - wildcardRank(b.type));
});

function wildcardRank(type: string): number {
  if (type.startsWith('*/')) return 2;
  return type.endsWith('/*') ? 1 : 0;
}

/** Whether a clause's representation, stream type and server version are supported (EndpointRestrictions). */
function allows(parameters: Clause['parameters'], encoding: Encoding, forms: readonly string[]): boolean {
  const stream = parameters.get('stream') ?? '';
  if (stream !== '' && (stream !== 'watch' || encoding === 'yaml')) return false;
  const serverVersion = parameters.get('sv') ?? '';
  if (serverVersion !== '' && serverVersion !== 'v1') return false;
  const as = parameters.get('as');
  if (as === undefined) return !parameters.has('g') && !parameters.has('v');
  // Tables have no protobuf form.
  if (!forms.includes(as) || (as === 'Table' && encoding === 'protobuf')) return false;
  const group = parameters.get('g');
  const version = parameters.get('v');
  // Aggregated discovery is served only as v2; v1.36 no longer supports v2beta1.
  if (as === 'APIGroupDiscoveryList') return group === 'apidiscovery.k8s.io' && version === 'v2';
  return group === 'meta.k8s.io' && (version === 'v1' || version === 'v1beta1');
}

/**
 * Picks the first acceptable clause. `forms` lists the endpoint's supported values of "as", and `binary` enables
 * protobuf. Throws NotAcceptable.
 */
export function negotiate(request: Request, url: URL, forms: readonly string[] = [], binary = false): Negotiated {
  const header = request.headers.get('accept');
  const pretty = isPrettyPrint(request, url);
  if (header === null || header === '' || header === '*/*') return { encoding: 'json', as: '', version: '', pretty };
  for (const { type, parameters } of parseAccept(header)) {
    const encoding = encodings[type];
    if (!encoding || (encoding === 'protobuf' && !binary) || !allows(parameters, encoding, forms)) continue;
    const as = parameters.get('as') ?? '';
    const version = parameters.get('v') ?? '';
    return { encoding, as, version, pretty: pretty || parameters.get('pretty') === '1' };
  }
  const accepted = ['application/json', 'application/yaml'];
  if (binary) accepted.push('application/vnd.kubernetes.protobuf');
  throw newNotAcceptable(accepted);
}

const interactiveUserAgent = /^(curl|Wget|Mozilla\/5\.0)/;

/** Whether to pretty-print JSON, by the `pretty` parameter or else the User-Agent (negotiate.go, isPrettyPrint). */
function isPrettyPrint(request: Request, url: URL): boolean {
  const pretty = url.search === '' ? null : url.searchParams.get('pretty');
  if (pretty) return ['1', 't', 'T', 'true', 'TRUE', 'True'].includes(pretty);
  return interactiveUserAgent.test(request.headers.get('user-agent') ?? '');
}
