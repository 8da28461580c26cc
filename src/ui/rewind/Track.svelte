<!-- A draggable track of the last hour, ending at the present, with marks for notable events. -->
<script lang="ts">
  import '../design/system-colors.css';
  import { untrack } from 'svelte';
  import { dateBefore, elapsedSince } from '../../base/lib/async/date-steps.ts';
  import type { Mark } from '../../base/trace/history.ts';
  import { useFeatures } from '../state/features.ts';
  import { rewindOf } from './rewind.svelte.ts';
  import { clockTime } from './times.ts';

  const features = useFeatures();
  const { clock, connection } = features;
  const rewind = rewindOf(features);
  const minute = 60_000;
  /** Marks nearer than this to each other are drawn as one, in pixels. */
  const mergeDistancePx = 7;
  const maxTooltipLines = 5;
  /** A drag beyond this fraction of the track returns to the present. */
  const liveFraction = 0.995;

  let width = $state(600);
  /** The drag position, before its state has loaded. */
  let dragged = $state<number | undefined>();

  const from = $derived(rewind.from);
  const to = $derived(clock.timeNow);
  const at = $derived(dragged ?? connection.past?.time ?? to);
  // The track is linear in elapsed time, so a night's sleep takes up none of it.
  const ago = (time: number) => elapsedSince(time, clock.instant);
  const length = $derived(ago(from));
  const place = (time: number) => (length > 0 ? Math.max(0, 1 - ago(time) / length) : 1);

  // Screen readers speak each change of a focused slider's value, so it must not follow the clock.
  const viewedTime = $derived(connection.past?.time);
  const percent = $derived.by(() => {
    const time = viewedTime;
    return time === undefined ? 100 : Math.floor(100 * untrack(() => place(time)));
  });

  interface Group {
    time: number;
    kind: Mark['kind'];
    text: string;
    count: number;
  }
  const weight = { warning: 0, you: 1, fault: 2, bookmark: 3 };
  const groups = $derived.by(() => {
    const found: Group[] = [];
    for (const mark of rewind.marks) {
      const { time, kind } = mark;
      const text = mark.text;
      if (time < from) continue;
      const last = found.at(-1);
      if (!last || (place(time) - place(last.time)) * width > mergeDistancePx) {
        found.push({ time, kind, text, count: 1 });
        continue;
      }
      last.count++;
      if (last.count <= maxTooltipLines) last.text += `\n${text}`;
      else if (last.count === maxTooltipLines + 1) last.text += '\n…';
      if (weight[kind] > weight[last.kind]) last.kind = kind;
    }
    return found;
  });

  function timeAt(event: PointerEvent): number {
    const box = (event.currentTarget as HTMLElement).getBoundingClientRect();
    const share = (event.clientX - box.left) / box.width;
    return share >= liveFraction ? to : dateBefore(Math.min(1, 1 - share) * length, clock.instant);
  }

  function press(event: PointerEvent) {
    if (event.button !== 0) return;
    (event.currentTarget as HTMLElement).setPointerCapture(event.pointerId);
    move(event, true);
  }

  function move(event: PointerEvent, began = false) {
    if (dragged === undefined && !began) return;
    dragged = timeAt(event);
    rewind.look(dragged);
  }

  function key(event: KeyboardEvent) {
    const actions: Record<string, () => void> = {
      ArrowLeft: () => rewind.step(-1),
      ArrowDown: () => rewind.step(-1),
      ArrowRight: () => rewind.step(1),
      ArrowUp: () => rewind.step(1),
      PageDown: () => rewind.look(Math.max(from, dateBefore(ago(at) + minute, clock.instant))),
      PageUp: () => rewind.look(dateBefore(ago(at) - minute, clock.instant)),
      Home: () => rewind.look(from),
      End: () => rewind.now(),
    };
    const action = actions[event.key];
    if (!action || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    action();
  }
</script>

<div
  class="track system-colors"
  role="slider"
  tabindex="0"
  aria-label="Point in time"
  aria-valuemin={0}
  aria-valuemax={100}
  aria-valuenow={percent}
  aria-valuetext={viewedTime === undefined ? 'now' : clockTime(viewedTime)}
  title="Click or drag to rewind. Keys: ← → change by change, Page ↑ ↓ by the minute, Home, End"
  bind:clientWidth={width}
  onpointerdown={press}
  onpointermove={move}
  onpointerup={() => (dragged = undefined)}
  onpointercancel={() => (dragged = undefined)}
  onkeydown={key}
>
  <div class="rail"></div>
  {#each groups as group (group.time)}
    <i class={group.kind} style:left="{place(group.time) * 100}%" title={group.text}></i>
  {/each}
  <div class={['thumb', { past: connection.past !== undefined }]} style:left="{place(at) * 100}%"></div>
</div>

<style>
  .track {
    position: relative;
    height: 30px;
    cursor: pointer;
    touch-action: none;
    user-select: none;
  }

  .rail {
    position: absolute;
    inset: 14px 0;
    border-radius: 2px;
    background: var(--line-field);
  }

  i {
    position: absolute;
    top: 8px;
    width: 3px;
    height: 14px;
    margin-left: -1.5px;
    border-radius: 1.5px;
    background: var(--tone);
  }

  .you {
    --tone: var(--accent);
  }

  .fault {
    --tone: var(--failed);
    width: 9px;
    margin-left: -4.5px;
    clip-path: polygon(50% 0, 100% 50%, 50% 100%, 0 50%);
  }

  .warning {
    --tone: var(--waiting);
    top: 10px;
    height: 10px;
  }

  .bookmark {
    --tone: var(--flag);
    top: 5px;
    height: 20px;
  }

  .thumb {
    position: absolute;
    top: 7px;
    width: 16px;
    height: 16px;
    margin-left: -8px;
    border: 2px solid var(--surface);
    border-radius: 50%;
    background: var(--ready);
    box-shadow: 0 0 0 1px var(--line-2);
    pointer-events: none;
  }

  .thumb.past {
    background: var(--accent);
  }

  @media (max-width: 820px) and (min-height: 481px) {
    .track {
      height: 40px;
    }

    .rail {
      inset: 18px 0;
    }

    i {
      top: 13px;
    }

    .warning {
      top: 15px;
    }

    .bookmark {
      top: 10px;
    }

    .thumb {
      top: 9px;
      width: 22px;
      height: 22px;
      margin-left: -11px;
    }
  }
</style>
