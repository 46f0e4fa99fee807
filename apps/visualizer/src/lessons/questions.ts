import type { Question } from "./types.ts";

/** The quiz on the first three lessons. */
export const firstQuestions: readonly Question[] = [
  {
    prompt: "What is a ballot?",
    answers: [
      {
        text: "An acceptor's vote",
        isCorrect: false,
        why: "Acceptors vote by promising and accepting. The ballot is the number of the attempt that they vote on.",
      },
      {
        text: "The number of a proposer's attempt; the higher one wins",
        isCorrect: true,
        why: "Each attempt has a unique ballot. Winning means only that acceptors refuse lower ballots from then on. Values chosen earlier are kept.",
      },
      {
        text: "The proposed value",
        isCorrect: false,
        why: "The value is sent in the accept request. The ballot only identifies the attempt: Ross's 101 beats Lee's 100 regardless of their values.",
      },
    ],
  },
  {
    prompt: "A1 promised 101 to Ross. What does that mean?",
    answers: [
      {
        text: "A1 will accept Ross's value",
        isCorrect: false,
        why: "Not necessarily. If a prepare with ballot 200 arrives before Ross's accept request, A1 refuses Ross.",
      },
      {
        text: "A1 has accepted Ross's value",
        isCorrect: false,
        why: "A1 has not seen the value yet. Promising is the first phase, and accepting is the second.",
      },
      {
        text: "A1 will refuse all ballots below 101",
        isCorrect: true,
        why: "A promise guarantees nothing more. It is why Lee's accept request with ballot 100 was refused.",
      },
    ],
  },
  {
    prompt: "When is a value chosen?",
    answers: [
      {
        text: "When a majority has accepted it at the same ballot",
        isCorrect: true,
        why: "From then on, every majority includes an acceptor that has the value, so no proposer can miss it.",
      },
      {
        text: "When its proposer receives the responses",
        isCorrect: false,
        why: "That happens later, or never. The value is chosen even if the proposer crashes before the responses arrive.",
      },
      {
        text: "When one acceptor has written it to its disk",
        isCorrect: false,
        why: "One acceptor is not enough. Only A1 had Lee's value, so Ross would have missed it if A0 and A2 had responded.",
      },
    ],
  },
];
