inline int counter = 0;

int next_count() {
  return ++counter;
}
