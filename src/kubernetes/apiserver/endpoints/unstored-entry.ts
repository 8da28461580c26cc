// An entry that is computed on request. It is not in etcd, so it has no revision.

import type { KubeObject } from '../object.ts';
import { Entry } from '../storage/entry.ts';

export class UnstoredEntry extends Entry {
  constructor(object: KubeObject) {
    super(object.metadata.name, 0, JSON.stringify(object));
  }

  override get json(): string {
    return this.value;
  }

  override copy(): KubeObject {
    return JSON.parse(this.value) as KubeObject;
  }
}
