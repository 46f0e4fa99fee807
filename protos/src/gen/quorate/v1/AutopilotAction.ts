// Original file: quorate/v1/autopilot.proto


export interface AutopilotAction {
  'cause'?: (string);
  'add'?: (string);
  'remove'?: (string);
}

export interface AutopilotAction__Output {
  'cause': (string);
  'add': (string);
  'remove': (string);
}
