// Binds by POSTing a Binding. Upstream: plugins/defaultbinder.

import { messageOf } from '../../../../base/lib/errors.ts';
import type { Pod } from '../../../api/generated/types.ts';
import type { Plugin } from '../../framework/types.ts';

/** @param post creates pods/<name>/binding, and rejects on an API error */
export function defaultBinder(post: (pod: Pod, nodeName: string) => Promise<void>): Plugin {
  return {
    name: 'DefaultBinder',
    async bind(_state, pod, nodeName) {
      try {
        await post(pod, nodeName);
        return undefined;
      } catch (error) {
        return { code: 'Error', reasons: [messageOf(error)] };
      }
    },
  };
}
