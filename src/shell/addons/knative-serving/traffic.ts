// Applies --untag, --tag and --traffic, in that order, to a Service's traffic targets.

import type { KnativeService, TrafficTarget } from '../../../addons/knative-serving/api/types.ts';
import { type Flags, strings } from '../../../base/command/flags.ts';
import { createsRevision } from './service-flags.ts';

const latest = '@latest';

export const tagFlag = strings('tag', 'Give a revision its own URL: REVISION=TAG or [@latest=]TAG');
export const trafficFlags = [
  tagFlag,
  strings('untag', 'Tag to remove'),
  strings('traffic', 'Traffic share: TARGET=PERCENT, where TARGET is a revision, a tag or @latest'),
];

const referenceOf = (target: TrafficTarget) => target.revisionName || latest;

/** [REFERENCE=]VALUE, with an optional "%" after the value. */
const pairPattern = /^(?:(?<reference>[^=]+)=)?(?<value>[^=]+?)%?$/;

function parsePair(pair: string): [reference: string, value: string] {
  const { reference = latest, value } = pairPattern.exec(pair)?.groups ?? {};
  if (!value) throw new Error(`expecting the value format in value1=value2, given ${pair}`);
  return [reference, value];
}

function addTarget(targets: TrafficTarget[], reference: string): TrafficTarget {
  const target = {
    latestRevision: reference === latest,
    percent: 0,
    ...(reference !== latest && { revisionName: reference }),
  };
  targets.push(target);
  return target;
}

function addTag(targets: TrafficTarget[], reference: string, tag: string): void {
  const own = targets.filter((target) => referenceOf(target) === reference);
  if (own.some((target) => target.tag === tag)) return;
  const advice = (name: string) => `add flag '--untag ${name}' in command to untag it`;
  if (targets.some((target) => target.tag === tag))
    throw new Error(`refusing to overwrite existing tag in service, ${advice(tag)}`);
  const existing = reference === latest && own[0]?.tag;
  if (existing)
    throw new Error(
      `tag '${existing}' exists on latest ready revision of service, refusing to overwrite existing tag with '${tag}', ${advice(existing)}`,
    );
  const untagged = own.find((target) => !target.tag) ?? addTarget(targets, reference);
  untagged.tag = tag;
}

function parseShares(values: string[]): Map<string, number> {
  const shares = new Map<string, number>();
  for (const [reference, value] of values.map(parsePair)) {
    if (shares.has(reference))
      throw new Error(
        `repetition of ${reference === latest ? 'identifier' : 'revision reference'} ${reference} is not allowed, use only once with --traffic flag`,
      );
    if (!/^[+-]?\d+$/.test(value))
      throw new Error(`error converting given ${value} to integer value for traffic distribution`);
    const percent = Number(value);
    if (percent < 0 || percent > 100)
      throw new Error(`invalid value for traffic percent ${percent}, expected 0 <= percent <= 100`);
    shares.set(reference, percent);
  }
  return shares;
}

/** What is left of 100% goes to the only Revision that has no share, counting the one about to be created. */
function allocateRemainder(
  shares: Map<string, number>,
  targets: TrafficTarget[],
  { status }: KnativeService,
  newRevision: boolean,
): void {
  const sum = [...shares.values()].reduce((a, b) => a + b, 0);
  if (sum === 100) return;
  if (sum > 100) throw new Error(`given traffic percents sum to ${sum}, want <=100`);
  const named = [...shares.keys()].map((key) => {
    const tagged = targets.find(({ tag }) => tag === key);
    const reference = tagged ? referenceOf(tagged) : key;
    return reference === latest && !newRevision ? status?.latestReadyRevisionName : reference;
  });
  const candidates = [...(status?.traffic ?? []).map(referenceOf), ...(newRevision ? [latest] : [])];
  const missing = candidates.find((name) => !named.includes(name));
  const error = (reason: string) =>
    new Error(`unable to allocate the remaining traffic: ${100 - sum}%. Reason: ${reason}`);
  if (shares.size !== candidates.length - 1)
    throw error('incorrect number of revisions specified. Only 1 revision should be missing');
  if (!missing) throw error('cannot determine the missing revision');
  shares.set(missing, 100 - sum);
}

export function editTraffic(service: KnativeService, flags: Flags): void {
  if (!trafficFlags.some(({ name }) => flags.changed(name))) return;
  const targets = service.spec.traffic ?? [{ latestRevision: true, percent: 100 }];
  const tagged = (tag: string) => targets.find((target) => target.tag === tag);

  const unknown = flags.list('untag').filter((tag) => !tagged(tag));
  if (unknown.length > 0)
    throw new Error(`tag(s) ${unknown.join(', ')} not present for any revisions of service ${service.metadata.name}`);
  for (const tag of flags.list('untag')) delete tagged(tag)?.tag;
  for (const pair of flags.list('tag')) addTag(targets, ...parsePair(pair));

  const shares = parseShares(flags.list('traffic'));
  if (shares.size > 0) {
    allocateRemainder(shares, targets, service, createsRevision(flags));
    for (const target of targets) target.percent = 0;
    for (const [reference, percent] of shares) {
      const target =
        tagged(reference) ?? targets.find((each) => referenceOf(each) === reference) ?? addTarget(targets, reference);
      target.percent = percent;
    }
  }
  service.spec.traffic = targets.filter(({ tag, percent }) => tag || percent);
}
