// Original file: quorate/v1/watch.proto


export interface WatchedMachine {
  'name'?: (string);
  'id'?: (string);
  'prefix'?: (string);
  'results'?: (boolean);
  '_id'?: "id";
}

export interface WatchedMachine__Output {
  'name': (string);
  'id'?: (string);
  'prefix': (string);
  'results': (boolean);
  '_id'?: "id";
}
