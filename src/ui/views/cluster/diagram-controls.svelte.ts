// The search and zoom of the cluster diagram, shared between the diagram and the toolbar.

import { learnerSettings } from '../../../cluster/storage/index.ts';

const minZoom = 0.5;
const maxZoom = 2.5;

export class DiagramControls {
  text = $state('');
  /** Set by the diagram while there is a search. */
  matches = $state.raw<{ count: number; selectFirst: () => void } | undefined>();
  zoom = $state(learnerSettings.get('zoom') ?? 1);

  setZoom(zoom: number): void {
    this.zoom = Math.min(maxZoom, Math.max(minZoom, Math.round(zoom * 10) / 10));
    learnerSettings.set('zoom', this.zoom);
  }
}
