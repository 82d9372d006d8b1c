/** An element with a position on a dashboard, which is 24 columns wide. */
export interface Positioned {
  readonly gridPos: { readonly x: number; readonly y: number; readonly w: number; readonly h: number };
}

const pageWidth = 24;

/**
 * Moves the panels up and widens them to fill the gaps of removed ones. Panels in the same row stay next to each other.
 *
 * @param top vertical position of the first row
 */
export function withoutGaps<Panel extends Positioned>(panels: readonly Panel[], top: number): Panel[] {
  const lines = [...Map.groupBy(panels, ({ gridPos }) => gridPos.y)].sort(([a], [b]) => a - b);
  let below = top;
  return lines.flatMap(([, line]) => {
    const y = below;
    below += Math.max(...line.map(({ gridPos }) => gridPos.h));
    const taken = line.reduce((sum, { gridPos }) => sum + gridPos.w, 0);
    let x = 0;
    let before = 0;
    return line
      .toSorted((a, b) => a.gridPos.x - b.gridPos.x)
      .map((panel) => {
        before += panel.gridPos.w;
        const end = Math.round((pageWidth * before) / taken);
        const gridPos = { ...panel.gridPos, x, y, w: end - x };
        x = end;
        return { ...panel, gridPos };
      });
  });
}
