// The one model of a cause, for `why`, the page and `whatif`. A cause is plain data. Its words belong to its type.

import type { Json } from '../../base/env/env.ts';
import type { Fix, ObjectKey } from '../explanation.ts';
import type { Observation } from '../observation.ts';
import type { Edit } from './edit.ts';

/** Where a defect is. Two causes of one type in the same place are the same cause. Without a place, their details decide. */
export interface Location {
  /** The object that has the defect. Absent if it is in no object, as in a command line. */
  object?: ObjectKey | undefined;
  /** A path in the object, with list items by name or index: "spec.containers[web].image". */
  field?: string | undefined;
  /** The field's value, if it is set. */
  value?: Json | undefined;
  /** Tells apart causes of one type in the same place, such as the name of the Event that reports each. */
  instance?: string | undefined;
}

/** What a rule can say about any cause. */
export interface CauseFields extends Location {
  /**
   * 'observed', the default: the evidence shows the defect, given only how Kubernetes and Linux are specified to work.
   * 'inferred': the evidence fits it, but could have another cause.
   */
  basis?: 'observed' | 'inferred' | undefined;
  evidence?: readonly Observation[] | undefined;
  /** When the defect began, in cluster ms, if that is known. It cannot explain an earlier failure. */
  since?: number | undefined;
  /**
   * How the defect relates to the failure. By default, the evidence ties the two together.
   * 'decisive': it is an injected fault, or the error or limit that the responsible controller reports.
   * 'onPath': it is in a part that failed, but no error names it. 'incidental': it does not explain the failure.
   */
  relevance?: 'decisive' | 'onPath' | 'incidental' | undefined;
  /** The obstacle has been removed since the failure. */
  resolved?: boolean | undefined;
  /** It may pass by itself, as when a program is still starting. */
  transient?: boolean | undefined;
  /** The change that corrects it. */
  edit?: Edit | undefined;
  /** What in turn causes this one. The headline states both, and takes the advice of the deepest that has any. */
  because?: Cause | undefined;
  /** What its words call "it", if that is not the diagnosed object. */
  subject?: ObjectKey | undefined;
  /** The advice may have been followed already, so it is not shown. */
  isAdviceWithheld?: boolean | undefined;
  /** Its pod has been deleted, so nothing is retried. */
  isOfDeletedPod?: boolean | undefined;
  /** What stops a connection: a NetworkPolicy, the Service's own state, or the caller's choice of resolver. */
  obstacle?: 'policy' | 'service' | 'resolver' | undefined;
  /** These two are as in Explanation. */
  inTls?: boolean | undefined;
  unapplied?: boolean | undefined;
}

/** It also has the details of its type, as further fields. */
export interface Cause extends CauseFields {
  type: string;
  basis: 'observed' | 'inferred';
  evidence: readonly Observation[];
}

export interface Words {
  /** One or more sentences. An inference needs no words such as "likely", because it is listed as unconfirmed. */
  text: string;
  /** Absent if the only advice would be true of any failure. Its command defaults to that of the cause's edit. */
  advice?: string | Fix | undefined;
  /** How the pod recovers once the advice is followed. It is shown after the advice, unless the pod has been deleted. */
  recovery?: string;
}

/** Its parameter declares the details of a type. It may also name fields of `CauseFields`, which become required. */
type Wording = (cause: never) => Words | string;

type DetailsOf<W extends Wording> = Parameters<W> extends [infer Details] ? Details : unknown;

export interface CauseType<Details> {
  (fields: CauseFields & Details): Cause & Details;
  is(cause: Cause | undefined): cause is Cause & Details;
}

const wordings = new Map<string, Wording>();

/** The words of this cause alone. render.ts makes the text that users read. */
export function wordsOf(cause: { type: string }): Words {
  const words = wordings.get(cause.type)!(cause as never);
  return typeof words === 'string' ? { text: words } : words;
}

/** Declares types of cause by their words, and returns their constructors. A name must be unique in the project. */
export function defineCauses<const Table extends Record<string, Wording>>(
  table: Table,
): { [Type in keyof Table]: CauseType<DetailsOf<Table[Type]>> } {
  const constructors = Object.entries(table).map(([type, wording]) => {
    if (wordings.has(type)) throw new Error(`the type of cause ${type} is defined twice`);
    wordings.set(type, wording);
    const create = ({ basis = 'observed', evidence = [], ...fields }: CauseFields): Cause => ({
      ...fields,
      type,
      basis,
      evidence,
    });
    return [type, Object.assign(create, { is: (cause: Cause | undefined) => cause?.type === type })];
  });
  return Object.fromEntries(constructors);
}

/** The cause, and those that it follows from. */
export const chainOf = (cause: Cause): Cause[] => (cause.because ? [cause, ...chainOf(cause.because)] : [cause]);

export const hasAdvice = (cause: Cause): boolean =>
  chainOf(cause).some((step) => !step.isAdviceWithheld && wordsOf(step).advice !== undefined);

/** Continues a chain with a deeper cause. */
export const causedBy = (cause: Cause, deeper: Cause): Cause => ({
  ...cause,
  because: cause.because ? causedBy(cause.because, deeper) : deeper,
});

export const withoutAdvice = (cause: Cause): Cause => ({
  ...cause,
  isAdviceWithheld: true,
  because: cause.because && withoutAdvice(cause.because),
});
