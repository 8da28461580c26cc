// Adds to an object's diagnosis what its status does not show.

import { splitKind } from '../../base/lib/qualified-kind.ts';
import { addonDiagnoses } from '../addons/registry.ts';
import type { Cause } from '../causes/cause.ts';
import { isPartOf, ranked, withFindings } from '../causes/ranking.ts';
import { conclude } from '../causes/render.ts';
import type { ClusterReader } from '../cluster-reader.ts';
import type { Subject } from '../evidence/evidence.ts';
import { type Explanation, withFacts } from '../explanation.ts';
import { causesOf, resultsOf } from '../rules/rule.ts';
import { portabilityWarnings } from './portability.ts';

/** A warning explains no failure, unless its check says so. */
function asWarning(found: Cause): Cause {
  return found.unapplied ? found : { ...found, relevance: found.relevance ?? 'incidental' };
}

/** @param own undefined for a kind without checks */
export async function withWarnings(
  reader: ClusterReader,
  subject: Subject,
  own: Explanation | undefined,
): Promise<Explanation | undefined> {
  if (!own) {
    const findings = (await portabilityWarnings(reader, subject)).map(asWarning);
    return findings[0] && { state: 'ok', warning: true, sentence: '', findings };
  }

  const examined = { ...subject, state: own.state };
  const ofAddons = (await addonDiagnoses(reader, subject.kind)).flatMap(({ rules }) => rules?.diagnosedObject ?? []);
  const { causes, facts } = await resultsOf(reader, 'diagnosedObject', examined, ofAddons);
  const inSpec = splitKind(subject.kind).group ? [] : await causesOf(reader, 'builtInObject', examined);
  const isNew = (cause: Cause) => !own.findings?.some((each) => each.basis === 'observed' && isPartOf(cause, each));
  const found = ranked([...inSpec, ...causes.map(asWarning)]).filter(isNew);
  const why = withFacts(own, ...facts);
  if (found.length === 0) return why;
  const all = withFindings(why, ...found);
  if (why.state !== 'ok') return all;

  const { cause } = conclude(all);
  return { ...all, warning: true, fix: cause ? undefined : why.fix, inTls: cause?.inTls, unapplied: cause?.unapplied };
}
