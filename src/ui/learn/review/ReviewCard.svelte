<!-- One item of a review, beside the text of its step. -->
<script lang="ts">
  import type { PublishedCourse } from '../../../lessons/courses/published.ts';
  import { isCorrect } from '../../../lessons/progress/answers.ts';
  import type { Answer, BlockView } from '../../../lessons/render/view.ts';
  import type { Card } from '../../../lessons/review/card.ts';
  import type { ReviewItem } from '../../../lessons/review/schedule.ts';
  import StepText from '../content/StepText.svelte';
  import { lessonHash } from '../session/lesson-url.ts';
  import { recordResult } from './items.ts';
  import TaskRecall from './TaskRecall.svelte';

  interface Props {
    course: PublishedCourse;
    item: ReviewItem;
    card: Card;
    onnext: () => void;
  }
  let { course, item, card, onnext }: Props = $props();
  let chosen = $state.raw<Answer>();

  function answer(_: string, choice: Answer) {
    chosen = choice;
    recordResult(item, isCorrect(card.question?.choices ?? [], choice));
  }

  function assess(isRecalled: boolean) {
    recordResult(item, isRecalled);
    onnext();
  }
</script>

{#snippet text(block: BlockView)}
  <StepText session={{ revealed: false, answer }} step={{ blocks: [block], tasks: [] }} />
{/snippet}

<p>
  From <strong {...item.lesson.language}>{item.lesson.title}</strong>, step
  <a href={lessonHash(item.lesson.id, item.lesson.steps?.[item.step]?.name)} {...item.lesson.language}>
    {card.stepTitle}
  </a>
</p>
<div class="card">
  <div>
    {#if card.task}
      <TaskRecall {course} {item} task={card.task} onassess={assess} onskip={onnext} />
    {:else if card.question}
      <!-- The ID orders the choices, so that their position is no cue. -->
      {@render text({ question: { ...card.question, id: `${item.result?.reviews}`, kind: 'review', chosen } })}
      <button type="button" class={['btn', { primary: chosen !== undefined }]} onclick={onnext}>
        {chosen === undefined ? 'Skip' : 'Next'}
      </button>
    {/if}
  </div>
  {#if card.context}
    <details class={{ first: card.needsContext }} open={card.needsContext}>
      <summary>Text from the lesson</summary>
      {@render text({ html: card.context })}
    </details>
  {/if}
</div>

<style>
  .card {
    display: grid;
    grid-template-columns: repeat(2, minmax(0, 1fr));
    align-items: start;
    gap: 12px 32px;
  }

  summary {
    margin-bottom: 6px;
    color: var(--accent);
    cursor: pointer;
  }

  @media (max-width: 820px) {
    .card {
      grid-template-columns: minmax(0, 1fr);
    }

    .first {
      order: -1;
    }
  }
</style>
