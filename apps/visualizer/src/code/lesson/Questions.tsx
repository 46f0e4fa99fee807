import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { Question } from "../../lessons/index.ts";
import { Button } from "../../ui/controls.tsx";
import { labels } from "../labels.ts";

/** A quiz, one question at a time. A wrong answer is explained, and the user can try again. */
export function Questions({ questions }: { readonly questions: readonly Question[] }): JSX.Element {
  const [given, setGiven] = useState<readonly (number | undefined)[]>([]);
  const open = questions.findIndex(({ answers }, index) => answers[given[index] ?? -1]?.isCorrect !== true);
  const shown = open < 0 ? questions.length : open + 1;
  return (
    <div class="questions">
      <h2>{labels.beforeYouGo}</h2>
      {questions.slice(0, shown).map(({ prompt, answers }, index) => {
        const answer = answers[given[index] ?? -1];
        return (
          <fieldset key={prompt}>
            <legend>{prompt}</legend>
            {answers.map(({ text }, place) => (
              <Button
                key={text}
                label={text}
                isPressed={given[index] === place}
                onPress={() => setGiven(Object.assign([...given], { [index]: place }))}
              />
            ))}
            {answer !== undefined && (
              <p class={answer.isCorrect ? "is-right" : "is-wrong"} role="status">
                {answer.isCorrect ? labels.isRight : labels.tryAgain} {answer.why}
              </p>
            )}
          </fieldset>
        );
      })}
    </div>
  );
}
