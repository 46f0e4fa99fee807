import type { JSX } from "preact";
import { labels } from "../labels.ts";

/** The landing view: an introductory question and a way to explore its answer. */
export function LandingPage(): JSX.Element {
  const { question, words: story, begin, code, lessons } = labels.opening;
  return (
    <main class="opening">
      <LandingDrawing />
      <h1>{question}</h1>
      <p class="opening-words">{story}</p>
      <p>
        <a class="button button-primary opening-begin" href="#course">
          {begin}
        </a>
      </p>
      <p class="opening-others">
        <a href="#lessons">{lessons}</a> <a href="#code">{code}</a>
      </p>
    </main>
  );
}

const generals = [22, 78];
const disks = [10, 50, 90];

/** Draws two proposers, three disks and the links between them. */
function LandingDrawing(): JSX.Element {
  return (
    <svg viewBox="0 0 220 100" class="opening-drawing" aria-hidden="true">
      {generals.flatMap((from) => disks.map((to) => <line key={`${from} ${to}`} x1="34" y1={from} x2="180" y2={to} />))}
      {generals.map((y, index) => (
        <rect key={y} class={`general-${index}`} x="14" y={y - 10} width="20" height="20" rx="4" />
      ))}
      {disks.map((y) => (
        <circle key={y} cx="190" cy={y} r="9" />
      ))}
    </svg>
  );
}
