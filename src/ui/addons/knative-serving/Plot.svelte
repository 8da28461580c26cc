<!-- Plots requests above pods on one time axis, with periods of panic mode shaded. -->
<script lang="ts">
  import type { AutoscalerReport, AutoscalerSample } from '../../../addons/knative-serving/api/autoscaler-report.ts';
  import { contiguous, type Span } from './history.ts';
  import { axisTicks, formatValue, panelsFor, type Series } from './series.ts';

  interface Props {
    spans: readonly Span[];
    current: AutoscalerSample | undefined;
    metric: AutoscalerReport['metric'];
    end: number;
    minutes: number;
    /** The font size in pixels, which all spacing follows. */
    em: number;
  }
  let { spans, current, metric, end, minutes, em }: Props = $props();
  let width = $state(0);
  let height = $state(0);

  /** In a narrow pane, each legend is below its panel instead of beside it. */
  const narrow = $derived(width < 42 * em);
  const left = $derived(3.8 * em);
  const right = $derived(width - (narrow ? 1.2 : 18) * em);
  const top = $derived(1.5 * em);
  const gap = $derived(narrow ? 5.8 * em : Math.max(1.2 * em, height / 14));
  const bottom = $derived(height - (narrow ? 5 : 1.6) * em);
  const panelHeight = $derived(Math.max(em, (bottom - top - gap) / 2));
  const x = (time: number) => right - ((end - time) / (minutes * 60_000)) * (right - left);

  const runs = $derived(contiguous(spans));
  const panics = $derived(contiguous(spans.filter(({ sample }) => sample.panicking)));
  const panels = $derived(
    panelsFor(metric).map((panel, i) => {
      const max = Math.max(0, ...spans.flatMap(({ sample }) => panel.series.map(({ field }) => sample[field])));
      const ticks = axisTicks(max, Math.max(2, Math.floor(panelHeight / (1.8 * em))));
      const base = top + panelHeight + i * (panelHeight + gap);
      const legendBelow = base + (1.2 + 1.4 * i) * em;
      const legendBeside = base - panelHeight / 2 - (panel.series.length - 1) * 0.75 * em;
      const legend = narrow ? legendBelow : legendBeside;
      return {
        ...panel,
        ticks,
        base,
        legend,
        y: (value: number) => base - (value / (ticks.at(-1) ?? 1)) * panelHeight,
      };
    }),
  );
  const secondsAgo = $derived.by(() => {
    const intervals = minutes % 5 === 0 ? 5 : 4;
    return Array.from({ length: intervals + 1 }, (_, i) => (i * minutes * 60) / intervals);
  });

  function timeLabel(seconds: number): string {
    if (seconds === 0) return 'now';
    return minutes > 2 ? `−${seconds / 60} min` : `−${seconds} s`;
  }

  /** Pod counts change in steps; loads are interpolated, except across an idle period. */
  function points(run: readonly Span[], { field }: Series, y: (value: number) => number): string {
    const stepped = field === 'desired' || field === 'ready';
    const vertices: string[] = [];
    for (const [i, { from, to, sample }] of run.entries()) {
      const level = y(sample[field]);
      vertices.push(`${x(from)},${level}`);
      const staysLevel = stepped || sample.desired === 0 || i === run.length - 1;
      if (staysLevel) vertices.push(`${x(to)},${level}`);
    }
    return vertices.join(' ');
  }

  const description = $derived(
    current
      ? panels
          .flatMap(({ series }) => series.map(({ field, label }) => `${label}: ${formatValue(current[field])}`))
          .join(', ')
      : 'no current data',
  );
</script>

<div class={['system-colors', { narrow }]} bind:clientWidth={width} bind:clientHeight={height}>
  {#if width > 0}
    <svg {width} {height} role="img" aria-label="Requests and pods over time; {description}">
      {#each panics as { from, to }}
        {const span = $derived(x(to) - x(from))}
        <rect x={x(from)} width={span} height={narrow ? top + panelHeight : bottom} />
        {#if narrow}<rect x={x(from)} y={bottom - panelHeight} width={span} height={panelHeight} />{/if}
        <text class="panic-label" x={Math.min(x(from) + 0.4 * em, width - 3.4 * em)} y={0.75 * em}>
          {span > 7 * em ? 'Panic mode' : 'Panic'}
        </text>
      {/each}
      {#each panels as { title, series, ticks, base, legend, y } (title)}
        <text
          class="strong"
          text-anchor="middle"
          transform="translate({0.6 * em} {base - panelHeight / 2}) rotate(-90)"
        >
          {title}
        </text>
        {#each ticks as tick (tick)}
          <line class="grid" x1={left} x2={right} y1={y(tick)} y2={y(tick)} />
          <text x={left - 0.5 * em} y={y(tick)} text-anchor="end">{tick}</text>
        {/each}
        {#each series as each, i (each.field)}
          <g class={each.field}>
            {#each runs as run}
              {const line = $derived(points(run.spans, each, y))}
              {#if each.filled}<polygon points="{x(run.from)},{base} {line} {x(run.to)},{base}" />{/if}
              <polyline points={line} />
            {/each}
            <g transform="translate({narrow ? left : right + em} {legend + i * 1.5 * em})">
              {#if each.filled}<polygon points="0,0 {1.7 * em},0 {1.7 * em},{em / 2} 0,{em / 2}" />{/if}
              <polyline points="0,0 {1.7 * em},0" />
              <text class="strong" x={4.5 * em} text-anchor="end">
                {current ? formatValue(current[each.field]) : '–'}
              </text>
              <text x={4.9 * em}>{each.label}</text>
            </g>
          </g>
        {/each}
      {/each}
      {#each secondsAgo as seconds (seconds)}
        <text x={x(end - seconds * 1000)} y={bottom + em} text-anchor="middle">{timeLabel(seconds)}</text>
      {/each}
    </svg>
  {/if}
</div>

<style>
  div {
    position: relative;
    flex: 1;
    min-height: 12em;
  }

  .narrow {
    min-height: 22em;
  }

  svg {
    position: absolute;
  }

  text {
    fill: var(--ink-2);
    dominant-baseline: central;
  }

  .strong {
    fill: var(--ink);
    font-weight: 650;
  }

  rect {
    fill: var(--waiting-soft);
    fill-opacity: 0.5;
    stroke: var(--waiting);
    stroke-opacity: 0.4;
  }

  .panic-label {
    fill: var(--waiting);
    font-weight: 650;
  }

  .grid {
    stroke: var(--line-2);
    stroke-opacity: 0.6;
  }

  polygon {
    fill: currentColor;
    fill-opacity: 0.16;
  }

  polyline {
    fill: none;
    stroke: currentColor;
    stroke-width: 0.17em;
    stroke-linejoin: round;
  }

  .inFlight {
    color: var(--working);
  }

  .panic {
    color: var(--flag);
    stroke-dasharray: 0.17em 0.2em;
  }

  .stable {
    color: var(--ink-2);
    stroke-dasharray: 0.7em 0.2em 0.17em 0.2em;
  }

  .ready {
    color: var(--ready);
  }

  .desired {
    color: var(--ink);
    stroke-dasharray: 0.45em 0.25em;
  }
</style>
