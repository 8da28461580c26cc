<!-- A pod, drawn as a shipping container with its status as a word and a colour. -->
<script lang="ts">
  import type { Pull } from '../../../explain/fields/image-pulls.ts';
  import { counted } from '../../common/counted.ts';
  import { useFeatures } from '../../state/features.ts';
  import type { Geometry } from './geometry.svelte.ts';
  import type { PodBlock } from './model.ts';

  interface Props {
    block: PodBlock;
    geometry: Geometry;
    dim?: boolean;
    lit?: boolean;
    unreachable?: boolean;
    /** Progress of the pod's image pull. */
    pull?: Pull | undefined;
  }
  let { block, geometry, dim = false, lit = false, unreachable = false, pull }: Props = $props();
  const { selection } = useFeatures();
  const name = $derived(block.pod.metadata.name);
  const namespace = $derived(block.pod.metadata.namespace);
  const selected = $derived(selection.isSelected('Pod', namespace, name));
  const ready = $derived(`${block.view.readyContainers}/${block.view.containers}`);
  const message = $derived(pull ? `Pulling image ${pull.image}: ${pull.text}` : block.view.message);
  const word = $derived.by(() => {
    if (block.view.isSlow) return `Starting slowly ${ready}`;
    return block.view.word === 'Running' ? `Running ${ready}` : block.view.word;
  });
  const restarts = $derived(block.view.restarts ? `, ${counted(block.view.restarts, 'restart')}` : '');
  const title = $derived(`${name}\n${block.view.word}, ${ready} ready${restarts}${message ? `\n${message}` : ''}`);
</script>

<button
  type="button"
  class={['pod', block.view.tone, { dim, lit, unreachable, pulling: pull }]}
  aria-current={selected}
  style:--pulled={pull && `${pull.percent}%`}
  {title}
  onclick={() => selection.selectObject('Pod', namespace, name)}
  {@attach geometry.anchor(`pod ${block.key}`)}
>
  <span class="visually-hidden">Pod</span>
  <span class="names" translate="no">
    <span class="owner">{block.owner}</span>
    {#if block.rest}<span class="rest mono">{block.rest}</span>{/if}
  </span>
  <span class="word" translate={pull || block.view.isSlow ? undefined : 'no'}>
    {pull ? `Pulling ${pull.percent}%` : word}
  </span>
</button>

<style>
  .pod {
    --tone: var(--ended);
    --soft: var(--ended-soft);
    position: relative;
    z-index: 2;
    /* No grid here or in ancestors: Chromium would lay out each one again when any pod changes. */
    display: flex;
    flex-direction: column;
    align-items: stretch;
    justify-content: center;
    min-width: 92px;
    max-width: 240px;
    height: 36px;
    padding: 0 6px 0 9px;
    border: 1px solid var(--tone);
    border-radius: 3px;
    background:
      repeating-linear-gradient(90deg, transparent 0 5px, color-mix(in srgb, var(--tone) 11%, transparent) 5px 6px),
      var(--soft);
    text-align: left;
    line-height: 1.25;
    overflow: hidden;
    transition: opacity 0.3s;
  }

  .pod::before {
    content: '';
    position: absolute;
    inset: 0 auto 0 0;
    width: 4px;
    background: var(--tone);
  }

  .pod:hover {
    box-shadow: 0 0 0 2px color-mix(in srgb, var(--tone) 30%, transparent);
  }

  .names {
    display: flex;
    align-items: baseline;
    gap: 4px;
  }

  .owner {
    font-weight: 600;
    font-size: var(--t-s);
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  .rest {
    flex: none;
    max-width: 12ch;
    font-size: var(--t-xs);
    color: var(--ink-2);
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  .word {
    font-size: var(--t-xs);
    font-weight: 500;
    color: var(--tone);
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  .ready {
    --tone: var(--ready);
    --soft: var(--ready-soft);
  }

  .working {
    --tone: var(--working);
    --soft: var(--working-soft);
  }

  .working::after {
    content: '';
    position: absolute;
    inset: auto auto 0 0;
    width: 50%;
    height: 2px;
    background: linear-gradient(90deg, transparent, var(--tone), transparent);
    animation: work 1.1s steps(22) infinite var(--play-state, running);
  }

  .pulling::after {
    width: var(--pulled);
    height: 3px;
    background: var(--tone);
    animation: none;
  }

  /* Compositor-only, at a third of the frame rate, to leave CPU for starting containers. */
  @keyframes work {
    from {
      transform: translateX(-100%);
    }

    to {
      transform: translateX(200%);
    }
  }

  .waiting {
    --tone: var(--waiting);
    --soft: var(--waiting-soft);
    border-style: dashed;
  }

  .failed {
    --tone: var(--failed);
    --soft: var(--failed-soft);
  }

  .leaving {
    border-style: dashed;
  }

  .leaving .owner {
    text-decoration: line-through;
  }

  .unreachable {
    filter: grayscale(0.8);
    border-style: dashed;
  }

  .dim {
    opacity: 0.35;
  }

  .lit {
    box-shadow: 0 0 0 2px var(--tone);
  }

  [aria-current='true'] {
    outline: 2px solid var(--accent);
    outline-offset: 2px;
  }

  @media (max-width: 820px) and (min-height: 481px) {
    .pod {
      height: 44px;
    }
  }

  @media (forced-colors: active) {
    /* Stripes in the text's colour would make it hard to read. */
    .pod {
      background: Canvas;
    }

    .failed {
      border-width: 3px;
    }
  }
</style>
