// Divides the height between the upper pane and the bottom panel, unless the user has chosen a size.

/** Shares of the height, by the panel's content: what it gets if there is room, and what it keeps while in use. */
const shares = {
  unused: { preferred: 0.3, inUse: 0.3 },
  terminal: { preferred: 0.46, inUse: 0.35 },
  timeline: { preferred: 0.48, inUse: 0.37 },
  inspector: { preferred: 0.46, inUse: 0.42 },
  preview: { preferred: 0.56, inUse: 0.56 },
};
/** A few lines of the terminal. */
const minimumShare = 0.22;

interface Demand {
  content: keyof typeof shares;
  inUse: boolean;
  /** Pixels that the upper pane needs to show its content without scrolling. */
  upperNeeds: number;
}

/** The panel gives up only as much as the upper pane needs, so that the layout rarely moves. */
export function panelHeight(total: number, { content, inUse, upperNeeds }: Demand): number {
  const minimum = total * (inUse ? shares[content].inUse : minimumShare);
  return Math.round(Math.max(minimum, Math.min(total * shares[content].preferred, total - upperNeeds)));
}
