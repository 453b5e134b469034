// Places the boxes of a graph in columns, from left to right, and routes its edges around them. dagre is large, so build.sh makes this
// module a file of its own, which only a recall loads.
import { type Point, graphlib, layout } from 'dagre';

const boxWidth = 160;
const columnGap = 48;

/** Draws a line through the centers `stops`. It bends only between the columns, so it can cross no box. */
function lineThrough(stops: Point[]): string {
  return stops.map((to, index) => {
    const from = stops[index - 1];
    if (!from) return '';
    const half = Math.sign(to.x - from.x) * boxWidth / 2;
    const middle = (from.x + to.x) / 2;
    return `${index === 1 ? 'M' : 'L'}${from.x + half} ${from.y}C${middle} ${from.y} ${middle} ${to.y} ${to.x - half} ${to.y}`;
  }).join('');
}

/** In a cycle, the box that comes first in `boxes` stands on the left. */
export function layOut<Box extends { id: string; height: number }, Edge extends { from: string; to: string }>(boxes: Box[], edges: Edge[]) {
  const graph = new graphlib.Graph().setGraph({ rankdir: 'LR', nodesep: 12, edgesep: 16, ranksep: columnGap });
  for (const { id, height } of boxes) graph.setNode(id, { width: boxWidth, height });
  for (const { from, to } of edges) graph.setEdge(from, to, {});
  layout(graph);
  const placed = boxes.map((box) => {
    const { x, y } = graph.node(box.id);
    return { ...box, width: boxWidth, left: x - boxWidth / 2, top: y - box.height / 2 };
  });
  const routes = edges.map((edge) => {
    // The inner points of an edge lie alternately in a gap, and in a column that the edge skips.
    const skipped = graph.edge(edge.from, edge.to).points.slice(1, -1).filter((_, index) => index % 2 === 1);
    return { edge, stops: [graph.node(edge.from), ...skipped, graph.node(edge.to)] };
  });
  // The size that dagre states leaves out the edges that pass above or below all boxes.
  const heights = routes.flatMap(({ stops }) => stops.map(({ y }) => y));
  const above = -Math.min(0, ...heights);
  return {
    size: { width: graph.graph().width, height: Math.max(graph.graph().height, ...heights), marginTop: above },
    boxes: placed,
    edges: routes.map(({ edge, stops }) => ({ ...edge, line: lineThrough(stops) })),
  };
}
