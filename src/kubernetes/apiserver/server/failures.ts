// Records denied requests and reverted writes in memory, as evidence for diagnoses.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import { qualifiedKind } from '../../../base/lib/qualified-kind.ts';
import { setNewest } from '../../../base/lib/set-newest.ts';
import type { ApiFailures, Denial, RevertedWrite } from '../../api/endpoints/failures.ts';
import { type AuthorizationAttributes, type Authorizer, forbiddenMessage } from '../auth/authorizer.ts';
import type { KubeObject } from '../object.ts';
import type { RequestContext } from '../request/context.ts';
import type { Entry } from '../storage/entry.ts';

const limit = 64;
/** A later write is a controller's own decision rather than a reaction to the user's. */
const reactionMs = 60_000;

interface Change {
  path: string[];
  before: unknown;
  after: unknown;
}

/** Lists are compared as a whole. */
function changes(before: unknown, after: unknown, path: string[] = []): Change[] {
  if (!isObject(before) || !isObject(after)) return deepEqual(before, after) ? [] : [{ path, before, after }];
  return Object.keys({ ...before, ...after }).flatMap((key) => changes(before[key], after[key], [...path, key]));
}

/** The object without its status, and with only the labels of its metadata. */
function desiredState({ status: _, metadata, ...rest }: KubeObject) {
  const { labels = {} } = metadata;
  return { ...rest, metadata: { labels } };
}

/** Controllers also extend lists and fill in missing fields, which undoes nothing. */
function isUndone({ path, before, after }: Change, object: KubeObject): boolean {
  let current: unknown = object;
  for (const key of path) current = isObject(current) ? current[key] : undefined;
  if (deepEqual(current, before)) return true;
  const wasSetToScalar = after !== undefined && typeof after !== 'object';
  return wasSetToScalar && current !== after;
}

export class FailureRecorder {
  readonly #denials = new Map<string, { attributes: AuthorizationAttributes; denial: Denial }>();
  /** Users' latest edits, by the object's UID. They are compared only if a controller writes the object next. */
  readonly #edits = new Map<string, { time: number; old: KubeObject; stored: Entry }>();
  readonly #reverts = new Map<string, RevertedWrite>();

  denied({ env, background }: RequestContext, attributes: AuthorizationAttributes): void {
    if (background || !attributes.isResource) return;
    const { name: user, groups, extra } = attributes.user;
    const pod = extra['authentication.kubernetes.io/pod-uid']?.[0];
    const message = forbiddenMessage(attributes);
    const key = `${pod} ${message}`;
    const count = (this.#denials.get(key)?.denial.count ?? 0) + 1;
    const denial = { user, groups, pod, message, time: env.clock.now(), count };
    setNewest(this.#denials, key, { attributes, denial }, limit);
  }

  updated({ env, user, info }: RequestContext, old: KubeObject, stored: Entry): void {
    if (info.subresource !== '' && info.subresource !== 'scale') return;
    const { uid = '' } = old.metadata;
    const time = env.clock.now();
    if (!user.name.startsWith('system:')) {
      this.#reverts.delete(uid);
      setNewest(this.#edits, uid, { time, old, stored }, limit);
      return;
    }
    const edit = this.#edits.get(uid);
    if (!edit || time - edit.time >= reactionMs) return;
    const edited = changes(desiredState(edit.old), desiredState(edit.stored.object));
    const undone = edited.find((each) => isUndone(each, stored.object));
    if (!undone) return;
    this.#edits.delete(uid);
    const { namespace, name, generation, ownerReferences } = stored.object.metadata;
    const ownerUid = ownerReferences?.find(({ controller }) => controller)?.uid;
    const object = { kind: qualifiedKind(old), namespace, name };
    const field = undone.path.join('.');
    setNewest(this.#reverts, uid, { object, uid, ownerUid, generation, field, by: user.name, time }, limit);
  }

  report(authorizer: Authorizer): ApiFailures {
    return {
      denials: [...this.#denials.values()]
        .filter(({ attributes }) => authorizer.authorize(attributes).decision !== 'allow')
        .map(({ denial }) => denial),
      reverts: [...this.#reverts.values()],
    };
  }
}
