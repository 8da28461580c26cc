<!-- The members in a ring, with their timers and votes, and the messages in flight between them. -->
<script lang="ts">
  import Icon from '../../common/Icon.svelte';
  import { useFeatures } from '../../state/features.ts';
  import { describeMessage, memberText, messageText, quorumText, roleOf, standingOf } from './describe.ts';
  import { type Frame, hueOf, isLeader, type Message, obstacle } from './frame.ts';
  import { along, placeMembers, radius } from './geometry.ts';

  let { frame, next, choose }: { frame: Frame; next: Message | undefined; choose: (serial: number) => void } = $props();
  const { selection, stepping } = useFeatures();
  // Distances from the line between two members, in pixels.
  const arrowOffset = 5;
  const labelOffset = 13;
  let width = $state(240);
  let height = $state(200);
  const nodes = $derived(placeMembers(frame.members, width, height));
  const between = (a: string, b: string) => frame.messages.filter(({ from, to }) => from === a && to === b);
  /** Each direction of a link shows one of its messages. */
  const lanes = $derived(
    nodes.flatMap((a) =>
      nodes.flatMap((b) => {
        const queue = between(a.name, b.name);
        const message = queue.find((each) => each === next) ?? queue[0];
        if (!message) return [];
        const isTwoWay = between(b.name, a.name).length > 0;
        const isObstructed = isTwoWay || a.cutFrom.includes(b.name);
        const label = along(a, b, isTwoWay ? 0.3 : 0.45, isObstructed ? labelOffset : 0);
        return [{ message, queue, label, start: along(a, b, 0, arrowOffset), end: along(a, b, 1, arrowOffset) }];
      }),
    ),
  );

  /** Choosing the same lane again goes to its next message. */
  function chooseFrom(queue: Message[]) {
    const message = queue[(queue.indexOf(next as Message) + 1) % queue.length];
    if (message) choose(message.serial);
  }
</script>

<div class="ring" bind:clientWidth={width} bind:clientHeight={height}>
  <svg aria-hidden="true">
    {#each nodes as a, i (a.name)}
      {#each nodes.slice(i + 1) as b (b.name)}
        {const cut = $derived(a.cutFrom.includes(b.name))}
        {const middle = $derived(along(a, b, 0.5, 0))}
        <line class={{ cut }} x1={a.x} y1={a.y} x2={b.x} y2={b.y} />
        {#if cut}<path class="cross" d="M{middle.x - 5} {middle.y - 5}l10 10m0 -10l-10 10" />{/if}
      {/each}
    {/each}
    {#each lanes as { message, start, end } (message.serial)}
      <g class={['arrow', { next: message === next }]}>
        <path d="M{start.x} {start.y}L{end.x} {end.y}" />
        <path d="M0 0l-7 -3v6z" transform="translate({end.x} {end.y}) rotate({end.angle})" />
      </g>
    {/each}
    {#each nodes as { name, x, y, timer, role, voters } (name)}
      <circle class="track" cx={x} cy={y} r={radius} />
      {#if timer && role !== 'leader' && voters.includes(name)}
        <circle
          class="timer"
          cx={x}
          cy={y}
          r={radius}
          pathLength={timer.timeout}
          stroke-dasharray="{timer.timeout - timer.elapsed} {timer.timeout}"
          transform="rotate(-90 {x} {y})"
        />
      {/if}
    {/each}
  </svg>
  <p class="quorum">{quorumText(frame)}</p>
  {#each nodes as node (node.name)}
    {const text = $derived(memberText(frame, node))}
    <button
      type="button"
      class={['member', node.state, { leader: isLeader(node) }]}
      style:left="{node.x}px"
      style:top="{node.y}px"
      style:--hue={hueOf(node.term)}
      aria-pressed={selection.current?.type === 'process' && selection.current.name === node.name}
      onclick={() => selection.select({ type: 'process', name: node.name })}
    >
      <!-- The full text counts down a timer, and screen readers speak each change of a focused button's name or title. -->
      <span class="visually-hidden">{stepping.conductor.paused ? text : `${node.name}: ${roleOf(frame, node)}`}</span>
      <span class="name" aria-hidden="true" translate="no" title={text}>
        {node.name}<b>{node.term ? `T${node.term}` : ''}</b>
      </span>
      <span class={['badge', { above: node.y < height / 2 }]} aria-hidden="true">
        {#if isLeader(node)}
          <Icon name="flag" size={12} />leader
        {:else if node.state !== 'running' || standingOf(frame, node)}
          {roleOf(frame, node)}
        {:else if node.votes.length > 0}
          votes {node.voters.map((voter) => (node.votes.includes(voter) ? '●' : '○')).join('')}
        {:else if node.vote && !node.leader}
          voted {node.vote}
        {:else if node.timer}
          {(((node.timer.timeout - node.timer.elapsed) * node.timer.tickMs) / 1000).toFixed(1)} s
        {/if}
      </span>
    </button>
  {/each}
  {#each lanes as { message, queue, label, start } (message.serial)}
    {const blocked = $derived(obstacle(frame, message))}
    {const text = $derived(`${messageText(message)}${blocked ? ` (${blocked})` : ''}`)}
    <button
      type="button"
      class={['message', { blocked }]}
      style:left="{label.x}px"
      style:top="{label.y}px"
      style:--from="{start.x - label.x}px {start.y - label.y}px"
      title={text}
      aria-pressed={message === next}
      onclick={() => chooseFrom(queue)}
    >
      <span class="visually-hidden">{text}</span><span aria-hidden="true" translate="no">
        {describeMessage(message)[0]}{queue.length > 1 ? ` +${queue.length - 1}` : ''}
      </span>
    </button>
  {/each}
</div>

<style>
  .ring {
    position: relative;
    min-height: 164px;
    font-size: var(--t-xs);
    line-height: 13px;
  }

  svg {
    position: absolute;
    width: 100%;
    height: 100%;
    stroke: var(--line-field);
  }

  .quorum {
    position: absolute;
    inset: 4px auto auto 8px;
    white-space: pre;
    font-weight: 600;
  }

  .cut {
    stroke: var(--failed);
    stroke-dasharray: 3 4;
  }

  .cross {
    stroke: var(--failed);
    stroke-width: 2.5;
  }

  .arrow {
    color: var(--ink-2);
    stroke: currentColor;
    fill: currentColor;
  }

  .arrow.next {
    color: var(--accent);
    stroke-width: 2;
  }

  .track {
    fill: var(--bg);
    stroke: var(--line);
    stroke-width: 4;
  }

  .timer {
    fill: none;
    stroke: var(--ink-2);
    stroke-width: 4;
  }

  button {
    position: absolute;
    transform: translate(-50%, -50%);
    white-space: nowrap;
  }

  .member {
    width: 46px;
    height: 46px;
    border-radius: 50%;
    background: color-mix(in srgb, oklch(0.68 0.15 var(--hue)) 34%, var(--surface));
  }

  .name {
    display: grid;
    place-content: center;
    height: 100%;
  }

  .member b {
    display: block;
  }

  .member:not(.running) {
    background: var(--ended-soft);
    color: var(--ink-2);
  }

  .leader {
    box-shadow: 0 0 0 5px var(--flag);
  }

  .member[aria-pressed='true'],
  .member:focus-visible {
    outline: 2px solid var(--accent);
    outline-offset: 6px;
  }

  .badge {
    position: absolute;
    inset: 53px -20px auto;
    display: flex;
    justify-content: center;
    gap: 2px;
  }

  .above {
    top: -20px;
  }

  .leader .badge {
    color: var(--flag);
    font-weight: 600;
  }

  .message {
    min-height: 24px;
    padding: 3px 5px;
    border: 1px solid var(--ink-2);
    border-radius: var(--r-l);
    background: var(--surface);
    animation: send 0.35s ease-out;
  }

  .blocked {
    border: 1px dashed var(--failed);
  }

  .message[aria-pressed='true'] {
    z-index: 1;
    border-color: transparent;
    background: var(--accent);
    color: var(--accent-ink);
    font-weight: 600;
  }

  @keyframes send {
    from {
      translate: var(--from);
    }
  }

  @media (forced-colors: active) {
    .member {
      background: Canvas;
    }

    .member:not(.running) {
      outline: 2px dashed;
    }

    .track {
      stroke-width: 1;
    }
  }
</style>
