// What an add-on contributes to share links.

import type { KubectlIo } from '../../tools/kubectl/io.ts';
import type { KubeObject } from '../../tools/kubectl/object.ts';

/** How a link recreates custom resources whose effect depends on their history. */
export interface LinkSteps {
  /** The earlier versions of objects in `state`, oldest first, and what they create that must be deleted afterwards. */
  history(
    state: KubeObject[],
    fetch: KubectlIo['fetch'],
  ): Promise<{ versions: [KubeObject, KubeObject[]][]; placeholders: KubeObject[] }>;
  /** Whether the next version may be applied. */
  isSettled(fetch: KubectlIo['fetch']): Promise<boolean>;
}
