// The last traced connection, from the view or the terminal. It outlasts the Network view, which is loaded on demand.

import type { PacketPath } from '../../explain/packet-path/model.ts';

export class LatestPath {
  path = $state.raw<PacketPath>();
  /** The index of the hop that the user stepped to, if any. */
  chosenHop = $state<number>();

  set(path: PacketPath | undefined): void {
    this.path = path;
    this.chosenHop = undefined;
  }
}
