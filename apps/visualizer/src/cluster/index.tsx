export { ClusterPage, type Sharing } from "./ClusterPage.tsx";
export { TracePage } from "./trace/TracePage.tsx";
export { ClusterLesson } from "./lesson/ClusterLesson.tsx";
